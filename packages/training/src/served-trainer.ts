import { randomUUID } from 'node:crypto';
import { assert, type Cid, EngineError, peerSeedsOf, runDigest, taskTraitsOf } from '@murmuration/base';
import type { RunData, SampleSource } from '@murmuration/datasets';
import {
  adoptStatistics,
  type DeltaReader,
  type EncodedDelta,
  encodeTrained,
  giveUpTrained,
  type Head,
  handOver,
  isTrainingHead,
  normOfVector,
  type SaidMoments,
} from '@murmuration/delta';
import { classesOf } from '@murmuration/graph';
import type { Recipe } from '@murmuration/recipe';
import type { JobFolder } from '@murmuration/trainer';
import { nextPace, TrainerError } from '@murmuration/trainer';
import { staleDelta } from './defaults.ts';
import type { RunModel } from './graph/run-model.ts';
import type { PoolTrainer, TrainProgress } from './local-trainer.ts';
import type { OptimizerMemory } from './optimizers/optimizer.ts';
import type { Lots } from './private/lots.ts';
import { privateRateShare } from './private/private-plan.ts';
import type { Protection } from './private/protection.ts';
import type { ProbeOrder, ProbeStatus } from './probe/probe-site.ts';
import { type ProbeTrainer, probeTrainerOf } from './probe/probe-trainer.ts';
import type { RecordReader } from './probe/records.ts';
import type { Schedule } from './schedule/schedule.ts';
import { TrainingQueue } from './schedule/training-queue.ts';
import type { CommonMoments } from './steps/common-moments.ts';
import { peerFactorOf, rateShareOf } from './steps/exposure.ts';
import { Interpolation, interpolationShareOf, type Withholding } from './steps/interpolation.ts';
import type { Learner, SharedVectors } from './steps/learner.ts';
import { lossDivisorOf } from './steps/loss-divisor.ts';
import type { Replay } from './steps/replay.ts';
import { partedRun, partedSource, type StepParts } from './steps/step-parts.ts';
import type { SiteGradient, SummedGradient, SummedSteps } from './steps/summed-steps.ts';
import { createTraining, type Training } from './steps/training.ts';
import { type TrainingContext, type TrainingCounters, unchargedStepsOf } from './steps/training-context.ts';
import { AttachedTraining } from './trainer/attached-training.ts';
import type { OpenedTrainer } from './trainer/open-trainer.ts';
import { createOrderedTraining } from './trainer/ordered-training.ts';
import type { TrainingInit } from './training-init.ts';
import type { TrainingTrouble } from './trouble.ts';

export interface TrainerParts {
  readonly init: Pick<TrainingInit, 'run' | 'runId' | 'self' | 'directory' | 'dataRevision' | 'discards'>;
  readonly recipe: Recipe;
  readonly runModel: RunModel;
  readonly data: RunData;
  /** Absent when there is nothing to train on, or a trainer does it. */
  readonly learner?: Learner | undefined;
  /** At a site of secure aggregation. */
  readonly summed?: SummedSteps | undefined;
  readonly replay?: Replay | undefined;
  /** The program that makes the steps in its place, or computes the gradients of its private steps. */
  readonly trainer?: OpenedTrainer | undefined;
  /** Where attached jobs make them. */
  readonly jobs?: JobFolder | undefined;
  /** How steps are made; absent as the learner. */
  readonly stepParts?: StepParts | undefined;
  /** Where the samples of private steps come from, and what steps and deltas cost; absent without privacy. */
  readonly lots?: Lots | undefined;
  readonly protection?: Protection | undefined;
  /** In a run with a probe. */
  readonly records?: RecordReader | undefined;
  readonly reader: DeltaReader;
  readonly schedule: Schedule;
  report(progress: TrainProgress): void;
  tell(trouble: TrainingTrouble): void;
}

/** What changes while an engine lives, and what its checkpoint keeps. */
export interface TrainingState extends Withholding {
  readonly head: Head;
  readonly optimizer: OptimizerMemory;
  readonly counters: TrainingCounters;
  /** Absent where each peer keeps its own. */
  readonly moments: CommonMoments | undefined;
}

const nothingUnsent = { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0 } as const;

/** `LocalTrainer` in the engine's process. Whoever holds it makes the state durable after `encode`. */
export class ServedTrainer {
  /** Copies of θ_local and of the optimizer's state elsewhere: on a device, or with a trainer. */
  readonly vectors: SharedVectors | undefined;
  readonly #parts: TrainerParts;
  readonly #state: TrainingState;
  readonly #queue: TrainingQueue;
  readonly #source: SampleSource | undefined;
  #training: Training | undefined;
  readonly #probe: ProbeTrainer | undefined;
  readonly #interpolation: Interpolation | undefined;
  readonly #firstPosition: number;
  /** Of the newest block. */
  #contributors = 1;

  /** `position`: where the samples go on. */
  constructor(parts: TrainerParts, state: TrainingState, position: number) {
    const { init, data, learner, trainer, lots, protection, schedule } = parts;
    this.vectors = learner ?? trainer?.vectors;
    this.#parts = parts;
    this.#state = state;
    this.#queue = new TrainingQueue(schedule);
    this.#firstPosition = position;
    const { local } = state.head;
    if (parts.recipe.merge.interpolation && learner && !trainer && local instanceof Float32Array)
      this.#interpolation = new Interpolation(state, local, learner);
    else state.withheld = undefined;
    this.#probe = probeTrainerOf(parts, state, { queue: this.#queue, reset: () => this.#reset(true) });
    if (this.#probe && protection) this.#startUnder(protection.terms);
    if (parts.jobs) {
      const reset = (all: boolean): void => this.#reset(all);
      this.#training = new AttachedTraining({ ...parts, ...state, run: init.run, folder: parts.jobs, reset });
      this.#startUnder();
    }
    if (!learner && (!trainer || (this.#probe && protection))) return;
    assert(!init.run.sites || parts.summed, 'a site steps only by sums');
    // The steps of an output layer read no files.
    this.#source = parts.records?.areReused
      ? { position, fill: () => undefined }
      : (lots ?? data.source({ seed: peerSeedsOf(init).samples, position }));
    this.#training = this.#source && this.#trainingOn(this.#source);
    if (this.#training) this.#startUnder(protection?.terms);
  }

  /** Where the samples stand; an engine that only follows keeps it. */
  get position(): number {
    return this.#source?.position ?? this.#firstPosition;
  }

  async train(plan: Parameters<PoolTrainer['train']>[0]): Promise<TrainProgress> {
    const prepared = plan.probe && (await this.#probe?.prepare(plan.probe, plan.steps));
    if (prepared) return prepared;
    if (!this.#training)
      throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
    // The higher rate of several contributors relies on their mean.
    if (plan.absence?.isOffline) this.#contributors = 1;
    const allowed = this.#parts.protection?.stepsAfter(this.#state.counters.stepsSinceEncode) ?? plan.steps;
    const job = this.#training.plan({ ...plan, steps: Math.min(plan.steps, allowed) });
    const share = plan.absence
      ? interpolationShareOf(plan.absence, this.#parts.recipe.merge.interpolation)
      : 1;
    await this.#queue.run(this.#interpolation?.around(job, share) ?? job);
    return job.result();
  }

  async probeStatus(order: ProbeOrder): Promise<ProbeStatus | undefined> {
    return this.#probe?.site.status(order);
  }

  beginSummedSteps(block: Cid): Cid | undefined {
    const { data, lots, protection } = this.#parts;
    if (block !== this.#state.head.position.block) return undefined;
    // The noisy count of units leaves before the first step.
    protection?.pay(0);
    // A site that repeated its batches would cancel out of the difference of two sums.
    const source = lots ?? data.source({ seed: randomUUID(), position: 0 });
    this.#training = source && this.#trainingOn(source);
    this.#reset(true);
    this.#summed.keep();
    return block;
  }

  async siteGradient(): Promise<SiteGradient> {
    const { protection } = this.#parts;
    const { counters } = this.#state;
    Object.assign(counters, nothingUnsent);
    const progress = await this.train({ steps: 1, round: 0 });
    Object.assign(counters, nothingUnsent);
    const budget = protection && { spent: protection.pay(1), stepsLeft: protection.budget.stepsLeft };
    if (!budget) counters.stepsWithoutNoise++;
    return { gradient: this.#summed.takeGradient(), loss: budget ? 0 : progress.loss, progress, budget };
  }

  stepBySum(sum: SummedGradient): Promise<void> {
    // As a job, so that no block is applied in the middle of it.
    const slice = (): Promise<boolean> => this.#summed.step(sum).then(() => true);
    return this.#parts.schedule.start({ activity: 'training', slice });
  }

  get #summed(): SummedSteps {
    assert(this.#parts.summed, 'the peer is a site');
    return this.#parts.summed;
  }

  pause(): Promise<void> {
    return this.#queue.stop();
  }

  close(): void {
    if (this.#training instanceof AttachedTraining) this.#training.close();
  }

  encode(from: Parameters<PoolTrainer['encode']>[0]): EncodedDelta {
    const { head, counters, moments } = this.#state;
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
    const { init, reader, runModel, protection, summed } = this.#parts;
    const { run, runId, self } = init;
    const probe = from.probe && this.#probe?.message(from.probe);
    if (probe && probe.kind !== 'step') return (this.#probe as ProbeTrainer).encode(probe);
    const { steps } = run.round;
    const ofAll = summed && {
      ...counters,
      stepsSinceEncode: steps,
      lossSum: steps * summed.loss,
      moreTokens: 0,
    };
    if (summed) giveUpTrained(head, false);
    summed?.restore();
    try {
      return encodeTrained(head, ofAll ?? counters, reader, {
        run,
        runDigest: runDigest(runId),
        self,
        moments,
        kept: runModel.kept,
        k: from.k ?? run.delta.k,
        gain:
          this.#state.withheld && counters.stepsSinceEncode > staleDelta.roundsMin * steps
            ? staleDelta.gain
            : 1,
        pool: from.pool,
        probe,
        // The built-in optimizers bound their steps. The deltas of sites all come from the same sums.
        check: this.#parts.trainer && !summed ? (norm, steps) => this.#checkPace(norm, steps) : undefined,
        pay: protection && (summed ? () => protection.budget.spent : protection.pay),
      });
    } catch (error) {
      if (error instanceof EngineError && error.code === 'not-finite') this.#training?.giveUp();
      throw error;
    } finally {
      summed?.restore();
      this.vectors?.push('parameters');
    }
  }

  handOver(blob: Cid): void {
    handOver(this.#state.head, blob);
    this.vectors?.push('parameters');
  }

  discardUnsent(): void {
    this.#reset(false);
    Object.assign(this.#state.counters, nothingUnsent);
  }

  /** The replicated parameters have moved θ_local; an applied block brings second moments. */
  moved(block?: { readonly height: number; readonly moments: readonly SaidMoments[] }): void {
    const { head } = this.#state;
    const { init, protection } = this.#parts;
    this.#contributors = block?.moments.length || 1;
    if (!block || (block.moments.length > 0 && block.moments.every(({ author }) => author !== init.self)))
      this.#missedRound();
    // A private peer normalizes by the shared statistics. Others start from them, and again after a snapshot or an undo.
    if (protection || head.newest === undefined || !block) adoptStatistics(head, init.run);
    this.#parts.summed?.restore();
    this.#parts.jobs?.noteMoved();
    this.vectors?.push('parameters');
    if (block && this.#state.moments?.hear(block.height, block.moments)) this.vectors?.push('moments');
  }

  /** Once others have trained on top of all our work, the way to our data begins anew. */
  #missedRound(): void {
    const { head, counters } = this.#state;
    if (head.sent.length > 0 || counters.stepsSinceEncode > this.#parts.init.run.round.steps)
      this.#interpolation?.skip();
    else this.#interpolation?.forget();
  }

  #trainingOn(source: SampleSource): Training | undefined {
    const { init, runModel, data, learner, trainer, stepParts, lots, protection, report, tell } = this.#parts;
    const { run } = init;
    const { counters } = this.#state;
    const context: TrainingContext = {
      run: stepParts ? partedRun(run, stepParts) : run,
      tokensPerByte: data.tokensPerByte,
      counters,
      report,
      tell,
      // A site's own samples must not change the common optimizer.
      reset: (again) => (this.#parts.summed ? learner?.discard() : this.#reset(again)),
      rateShareAt: (round) => this.#rateShareAt(round),
      shareOf: (samples) => this.#weighMoments(samples),
      timeUse: this.#parts.schedule.timeUse,
    };
    if (!learner)
      return trainer && createOrderedTraining({ ...context, trainer, source, moments: this.#state.moments });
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
      replay: this.#parts.replay,
    });
    return trainer ? trainer.waits.around(training, () => learner.discard()) : training;
  }

  #rateShareAt(round: number): number {
    const { recipe } = this.#parts;
    const { rateFactor } = recipe.privacy;
    const { peerScaling, rewarm, exposureMax, exposureCeiling } = recipe.schedule;
    const { run } = this.#parts.init;
    const { counters } = this.#state;
    if (this.#probe) return this.#probe.rateShare;
    // The mean of several peers has less noise, so whitened adapters bear a higher rate.
    if (rateFactor) return privateRateShare(run, rateFactor) * peerFactorOf(this.#contributors, peerScaling);
    const text = this.#parts.data.report?.training;
    // Elsewhere, a higher rate would amplify the noise of DP-SGD.
    const factor = this.#parts.protection ? 1 : peerFactorOf(this.#contributors, peerScaling);
    if (!text || !(exposureMax || rewarm)) return factor;
    const { tokens } = text;
    if (counters.dataSince?.tokens !== tokens)
      counters.dataSince = { step: counters.step, tokens, earlierTokens: counters.dataSince?.tokens ?? 0 };
    const epochSteps = Math.max(1, text.samples / (run.batch * run.inner.accumulate));
    const steps = counters.step - counters.dataSince.step;
    const { stepsMin, epochsMax } = recipe.stopping;
    // One more file must not repeat all others at the peak rate.
    const newShare = Math.max(0, 1 - (counters.dataSince.earlierTokens ?? 0) / tokens);
    const own = { share: rewarm * newShare, steps: Math.max(stepsMin, epochsMax * epochSteps) };
    const peer = { run, epochSteps, rewarm: own, exposureMax, exposureCeiling, peerScaling };
    return factor * rateShareOf(peer, steps, round, this.#contributors);
  }

  /** Returns this peer's share of all samples, where second moments are shared. */
  #weighMoments(samples: number): number {
    const { init, data, protection } = this.#parts;
    const { moments } = this.#state;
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
  #startUnder(terms = ''): void {
    const { head, counters } = this.#state;
    const { init, runModel, protection, tell } = this.#parts;
    const earlier = counters.terms ?? '';
    if ((init.discards ?? 0) > (counters.discards ?? 0)) {
      this.#reset(true, runModel.kept);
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
    this.#reset(true, keepsPart ? runModel.kept : []);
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
    const { head, counters } = this.#state;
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
  #reset(all: boolean, kept: RunModel['kept'] = []): void {
    const { head, optimizer } = this.#state;
    if (isTrainingHead(head)) giveUpTrained(head, all, kept);
    this.#interpolation?.forget();
    this.vectors?.discard();
    this.#parts.jobs?.noteMoved();
    optimizer.step = 0;
    for (const state of Object.values(optimizer.states)) state.fill(0);
    this.vectors?.push('all');
  }
}
