import { assert, type Cid, EngineError, peerSeedsOf, runDigest, taskTraitsOf } from '@murmuration/base';
import type { SampleSource } from '@murmuration/datasets';
import {
  adoptStatistics,
  type EncodedDelta,
  encodeTrained,
  giveUpTrained,
  handOver,
  isTrainingHead,
  normOfVector,
  type SaidMoments,
  type TrainingHead,
} from '@murmuration/delta';
import { classesOf } from '@murmuration/graph';
import { nextPace, TrainerError } from '@murmuration/trainer';
import { staleDelta } from '../defaults.ts';
import type { RunModel } from '../graph/run-model.ts';
import type { LocalTrainer, TrainProgress } from '../local-trainer.ts';
import { TrainingQueue } from '../schedule/training-queue.ts';
import { Interpolation, interpolationShareOf } from '../steps/interpolation.ts';
import type { SharedVectors } from '../steps/learner.ts';
import { lossDivisorOf } from '../steps/loss-divisor.ts';
import { partedRun, partedSource } from '../steps/step-parts.ts';
import { createTraining, type Training } from '../steps/training.ts';
import { type TrainingContext, type TrainingCounters, unchargedStepsOf } from '../steps/training-context.ts';
import { createOrderedTraining } from '../trainer/ordered-training.ts';
import { ownRateShare } from './rate-share.ts';
import type { TrainerParts, TrainingState } from './trainer-parts.ts';
import { nothingUnsent } from './trainer-parts.ts';

export type EncodeInit = Parameters<typeof encodeTrained>[3];
export type Plan = Parameters<LocalTrainer['train']>[0];
export type Base = Parameters<LocalTrainer['encode']>[0];

/**
 * `LocalTrainer` in the engine's process, for steps on the peer's own samples. Its subclasses serve the other kinds of
 * learner. Whoever holds it makes the state durable after `encode`.
 */
export class ServedTrainer {
  /** Copies of θ_local and of the optimizer's state elsewhere: on a device, or with a trainer. */
  readonly vectors: SharedVectors | undefined;
  protected readonly parts: TrainerParts;
  protected readonly state: TrainingState;
  protected readonly queue: TrainingQueue;
  protected training: Training | undefined;
  #source: Pick<SampleSource, 'position'>;
  readonly #interpolation: Interpolation | undefined;
  /** Of the newest block. */
  #contributors = 1;

  /** `position`: where the samples go on. */
  constructor(parts: TrainerParts, state: TrainingState, position: number) {
    const { learner, trainer, schedule } = parts;
    this.vectors = learner ?? trainer?.vectors;
    this.parts = parts;
    this.state = state;
    this.queue = new TrainingQueue(schedule);
    this.#source = { position };
    const { local } = state.head;
    if (parts.recipe.merge.interpolation && learner && !trainer && local instanceof Float32Array)
      this.#interpolation = new Interpolation(state, local, learner);
    else state.withheld = undefined;
  }

  /** Opens the samples, if there is anything to train on. */
  start(): void {
    const { init, data, learner, trainer, lots, records, protection } = this.parts;
    if (!learner && !trainer) return;
    assert(!init.run.sites || this.parts.summed, 'a site steps only by sums');
    const { position } = this;
    // The steps of an output layer read no files.
    const source = records?.areReused
      ? { position, fill: () => undefined }
      : (lots ?? data.source({ seed: peerSeedsOf(init).samples, position }));
    if (!source) return;
    this.#source = source;
    this.training = this.trainingOn(source);
    this.startUnder(protection?.terms);
  }

  /** Where the samples stand; an engine that only follows keeps it. */
  get position(): number {
    return this.#source.position;
  }

  async train(plan: Plan): Promise<TrainProgress> {
    if (!this.training)
      throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
    // The higher rate of several contributors relies on their mean.
    if (plan.absence?.isOffline) this.#contributors = 1;
    const allowed = this.parts.protection?.stepsAfter(this.state.counters.stepsSinceEncode) ?? plan.steps;
    const job = this.training.plan({ ...plan, steps: Math.min(plan.steps, allowed) });
    const share = plan.absence
      ? interpolationShareOf(plan.absence, this.parts.recipe.merge.interpolation)
      : 1;
    await this.queue.run(this.#interpolation?.around(job, share) ?? job);
    return job.result();
  }

  pause(): Promise<void> {
    return this.queue.stop();
  }

  close(): void {}

  encode(from: Base): EncodedDelta {
    const { head } = this.state;
    if (!isTrainingHead(head))
      throw new EngineError('expected inner steps since the last encode, got none', {
        code: 'nothing-to-encode',
      });
    if (from.base !== head.position.block)
      throw new EngineError(`encode: expected the head ${head.position.block} as base, got ${from.base}`, {
        code: 'unknown-parent',
        base: from.base,
        head: head.position.block,
      });
    return this.encodeHead(head, from);
  }

  handOver(blob: Cid): void {
    handOver(this.state.head, blob);
    this.vectors?.push('parameters');
  }

  discardUnsent(): void {
    this.reset(false);
    Object.assign(this.state.counters, nothingUnsent);
  }

  /** The replicated parameters have moved θ_local; an applied block brings second moments. */
  moved(block?: { readonly height: number; readonly moments: readonly SaidMoments[] }): void {
    const { head } = this.state;
    const { init, protection } = this.parts;
    this.#contributors = block?.moments.length || 1;
    if (!block || (block.moments.length > 0 && block.moments.every(({ author }) => author !== init.self)))
      this.#missedRound();
    // A private peer normalizes by the shared statistics. Others start from them, and again after a snapshot or an undo.
    if (protection || head.newest === undefined || !block) adoptStatistics(head, init.run);
    this.onMoved();
    this.vectors?.push('parameters');
    if (block && this.state.moments?.hear(block.height, block.moments)) this.vectors?.push('moments');
  }

  /** Once others have trained on top of all our work, the way to our data begins anew. */
  #missedRound(): void {
    const { head, counters } = this.state;
    if (head.sent.length > 0 || counters.stepsSinceEncode > this.parts.init.run.round.steps)
      this.#interpolation?.skip();
    else this.#interpolation?.forget();
  }

  protected encodeHead(
    head: TrainingHead,
    from: Base,
    own: Partial<EncodeInit> = {},
    counters = this.state.counters,
  ): EncodedDelta {
    const { init, reader, runModel, protection, trainer } = this.parts;
    const { run, runId, self } = init;
    const { withheld, moments } = this.state;
    const isStale = withheld && this.state.counters.stepsSinceEncode > staleDelta.roundsMin * run.round.steps;
    try {
      return encodeTrained(head, counters, reader, {
        run,
        runDigest: runDigest(runId),
        self,
        moments,
        kept: runModel.kept,
        k: from.k ?? run.delta.k,
        gain: isStale ? staleDelta.gain : 1,
        pool: from.pool,
        // The built-in optimizers bound their steps.
        check: trainer && ((norm, steps) => this.#checkPace(norm, steps)),
        pay: protection?.pay,
        ...own,
      });
    } catch (error) {
      if (error instanceof EngineError && error.code === 'not-finite') this.training?.giveUp();
      throw error;
    } finally {
      this.onEncoded();
      this.vectors?.push('parameters');
    }
  }

  /** Called when a delta has changed θ_local, before its copies are renewed. */
  protected onEncoded(): void {}

  /** The same after a block, an undo or a snapshot. */
  protected onMoved(): void {}

  protected rateShareAt(round: number): number {
    return ownRateShare(this.parts, this.state.counters, round, this.#contributors);
  }

  /** After steps that were not finite. */
  protected giveUpSteps(again: boolean): void {
    this.reset(again);
  }

  protected trainingOn(source: SampleSource): Training | undefined {
    const { init, runModel, data, learner, trainer, stepParts, lots, protection, report, tell } = this.parts;
    const { run } = init;
    const { counters } = this.state;
    const context: TrainingContext = {
      run: stepParts ? partedRun(run, stepParts) : run,
      tokensPerByte: data.tokensPerByte,
      counters,
      report,
      tell,
      reset: (again) => this.giveUpSteps(again),
      rateShareAt: (round) => this.rateShareAt(round),
      shareOf: (samples) => this.#weighMoments(samples),
      timeUse: this.parts.schedule.timeUse,
    };
    if (!learner)
      return trainer && createOrderedTraining({ ...context, trainer, source, moments: this.state.moments });
    const parted = stepParts && !lots ? partedSource(source, learner.inputs, stepParts) : source;
    // With differential privacy the number of tokens that leaves must not depend on the data.
    const ignored =
      taskTraitsOf(run.data).generates && !protection ? classesOf(runModel.model)?.ignore : undefined;
    // An order that waited behind another was planned without its steps.
    const mayStep = protection && (() => counters.stepsSinceEncode < protection.budget.stepsLeft);
    // DP-SGD adds up clipped gradients: a weight would change their sensitivity.
    const divisor = protection ? undefined : lossDivisorOf(runModel);
    const training = createTraining({
      ...context,
      learner,
      source: parted,
      lots,
      ignored,
      divisor,
      mayStep,
      kl: this.parts.kl,
    });
    return trainer ? trainer.waits.around(training, () => learner.discard()) : training;
  }

  /** Returns this peer's share of all samples, where second moments are shared. */
  #weighMoments(samples: number): number {
    const { init, data, protection } = this.parts;
    const { moments } = this.state;
    const count = protection ? protection.plannedUnits : data.samples?.count;
    if (!moments || !count || init.run.inner.optimizer.kind !== 'adamw' || init.run.data.kind === 'text')
      return 1;
    const share = Math.min(1, count / samples);
    moments.weigh?.(share);
    return share;
  }

  /**
   * Unsent work of other terms is given up, with all that remembers it: it would leave under a promise that it was not
   * made for, or unpaid. A local part stays if the privacy budget can account for all its steps.
   */
  protected startUnder(terms = ''): void {
    const { head, counters } = this.state;
    const { init, runModel, protection, tell } = this.parts;
    const earlier = counters.terms ?? '';
    if ((init.discards ?? 0) > (counters.discards ?? 0)) {
      this.reset(true, runModel.kept);
      const unchargedSteps = earlier ? unchargedStepsOf(counters) : 0;
      const given = { ...nothingUnsent, stepLossSum: 0, unchargedSteps, resets: counters.resets + 1 };
      Object.assign(counters, given, { discards: init.discards });
    }
    if (earlier === terms && !counters.isProtected && !counters.unchargedSteps) return;
    const hasPart = init.run.delta.localFrom !== undefined && counters.step > 0;
    const keepsPart = hasPart && protection?.adopt(earlier, unchargedStepsOf(counters));
    if (hasPart && !keepsPart) tell({ kind: 'local-part-reset', count: counters.step });
    head.sent = [];
    head.newest = undefined;
    this.reset(true, keepsPart ? runModel.kept : []);
    const fresh = {
      terms,
      isProtected: false,
      ...nothingUnsent,
      unchargedSteps: 0,
      stepLossSum: 0,
    };
    Object.assign(counters, fresh satisfies Partial<TrainingCounters>);
  }

  #checkPace(norm: number, steps: number): void {
    const { head, counters } = this.state;
    try {
      counters.pace = nextPace(counters.pace ?? 0, norm, steps, () =>
        normOfVector(head.runner, head.parameters),
      );
    } catch (error) {
      if (!(error instanceof TrainerError)) throw error;
      throw new EngineError(error.message, { code: 'not-finite' }, { cause: error });
    }
  }

  /** Back to the certified parameters, with a fresh optimizer. */
  protected reset(all: boolean, kept: RunModel['kept'] = []): void {
    const { head, optimizer } = this.state;
    if (isTrainingHead(head)) giveUpTrained(head, all, kept);
    this.#interpolation?.forget();
    this.vectors?.discard();
    optimizer.step = 0;
    for (const state of Object.values(optimizer.states)) state.fill(0);
    this.vectors?.push('all');
  }
}
