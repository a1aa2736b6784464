import { classesOf } from '@murmuration/autodiff';
import { type Cid, EngineError, nameBlob, runDigest } from '@murmuration/base';
import type { RunData, SampleSource } from '@murmuration/datasets';
import { shareFiles } from '@murmuration/datasets';
import { heardOf } from '@murmuration/delta';
import type { EvaluationSet, SetResult } from '@murmuration/evaluations';
import type {
  Evaluation,
  ExportOptions,
  GenerationOptions,
  Inference,
  ScoredDelta,
} from '@murmuration/evaluator';
import {
  DeltaScores,
  gradientsOfLearner,
  gradientsOfTrainer,
  type HeldOutGradients,
} from '@murmuration/evaluator';
import { nameVector, readVector, sha256 } from '@murmuration/files';
import type { CheckpointContents, EncodedDelta, ExecutionInput, Executor } from '@murmuration/parameters';
import {
  applyBlock,
  createHead,
  encodeTrained,
  errorFeedbackOf,
  expire,
  giveUpTrained,
  type Head,
  installParameters,
  meanOf,
  rewindParameters,
  settleBlock,
  undoBlock,
} from '@murmuration/parameters';
import type {
  CommonMoments,
  DeviceChoice,
  Learner,
  Lots,
  OpenedTrainer,
  OptimizerMemory,
  Protection,
  RunModel,
  Schedule,
  SharedVectors,
  TrainingTrouble,
  TrainProgress,
} from '@murmuration/training';
import {
  createOrderedTraining,
  createTraining,
  firstParameters,
  freshCounters,
  partedRun,
  partedSource,
  type StepParts,
  type Training,
  type TrainingContext,
  type TrainingCounters,
  TrainingQueue,
} from '@murmuration/training';
import { checkpointIntervalMs } from '../defaults.ts';
import type { Checkpoints } from '../disk/checkpoint.ts';
import { StateFiles } from '../disk/state-files.ts';
import type { Engine, EngineState } from '../engine.ts';
import type { ChildInit, EngineCall, EngineCalls } from '../process/messages.ts';
import { describeEngine, restoreEngine } from './engine-checkpoint.ts';

/** What a call needs of the vectors of a step on the host, where a device has newer ones. */
const pulls: Readonly<Partial<Record<EngineCall, 'parameters' | 'all'>>> = {
  encode: 'all',
  install: 'all',
  fork: 'all',
  rewind: 'all',
  close: 'all',
  apply: 'parameters',
  undo: 'parameters',
  evaluate: 'parameters',
  evaluateSets: 'parameters',
  generate: 'parameters',
  exportOnnx: 'parameters',
};

/** The calls as the child serves them: answers may come at once. */
export type ServedCalls = {
  readonly [Call in keyof EngineCalls]: (
    ...parameters: Parameters<EngineCalls[Call]>
  ) => Awaited<ReturnType<EngineCalls[Call]>> | ReturnType<EngineCalls[Call]>;
};

/** The calls, and what some of them must wait for. */
export interface ServedEngine extends ServedCalls {
  prepare(call: EngineCall): Promise<void> | undefined;
  /** The file that a call has just written and that is durable once somebody has flushed it, and says so. */
  takeUnflushed(): string | undefined;
  flushed(path: string): void;
}

/** What there is before `open`. */
interface Parts {
  readonly init: ChildInit;
  readonly runModel: RunModel;
  readonly data: RunData;
  readonly optimizer: OptimizerMemory;
  /** Absent when there is nothing to train on, or a trainer does it. */
  readonly learner: Learner | undefined;
  /** The program that makes the steps in its place, or computes the gradients of its private steps. */
  readonly trainer?: OpenedTrainer | undefined;
  readonly device: DeviceChoice;
  /** How steps are made; absent as the learner. */
  readonly stepParts?: StepParts | undefined;
  /** Where the samples of private steps come from, and what steps and deltas cost; absent where nothing was promised. */
  readonly lots?: Lots | undefined;
  readonly protection?: Protection | undefined;
  readonly inference: Inference;
  readonly executor: Executor;
  /** Absent where each peer keeps its own. */
  readonly moments: CommonMoments | undefined;
  readonly checkpoints: Checkpoints;
  readonly schedule: Schedule;
  report(progress: TrainProgress): void;
  tell(trouble: TrainingTrouble): void;
}

/** What there is after it. */
interface Opened {
  readonly head: Head;
  readonly counters: TrainingCounters;
  readonly source: SampleSource | undefined;
  readonly training: Training | undefined;
  readonly scores: DeltaScores;
  /** Where the samples stood when it was opened: kept by an engine that only follows. */
  readonly position: number;
}

export class ChildEngine implements ServedEngine {
  readonly #parts: Parts;
  readonly #trainings: TrainingQueue;
  readonly #files: StateFiles;
  #unflushed: string | undefined;
  #opened: Opened | undefined;
  #savedMs = 0;
  /** Decided before a call to settle, while a device's vectors can still come down. */
  #savesAtSettle = false;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#trainings = new TrainingQueue(parts.schedule);
    this.#files = new StateFiles(parts.init.directory);
  }

  open(genesis: Cid): EngineState {
    if (this.#opened) throw new EngineError('the engine is already open', { code: 'already-open' });
    const {
      init,
      runModel,
      data,
      optimizer,
      learner,
      trainer,
      moments,
      checkpoints,
      schedule,
      report,
      tell,
      stepParts,
      lots,
      protection,
    } = this.#parts;
    const loaded = checkpoints.load();
    const first = loaded ? new Float32Array(runModel.layout.length) : firstParameters(init, runModel);
    const head = createHead(first, optimizer.parameters, genesis, errorFeedbackOf(init.run));
    const counters = freshCounters();
    const position = loaded ? restoreEngine(loaded, { head, optimizer, counters, moments }) : 0;
    const { run, runId, self } = init;
    const order = { seed: `${runId}/${self}`, position };
    const source = learner || trainer ? (lots ?? data.source(order)) : undefined;
    const context: TrainingContext = {
      run: stepParts ? partedRun(run, stepParts) : run,
      tokensPerByte: data.tokensPerByte,
      counters,
      report,
      tell,
      reset: (again) => this.#reset(again),
      timeUse: () => schedule.timeUse(),
    };
    let training: Training | undefined;
    if (source && trainer && !learner) training = createOrderedTraining({ ...context, trainer, source });
    else if (source && learner) {
      const parted = stepParts && !lots ? partedSource(source, learner.inputs, stepParts) : source;
      // With differential privacy the number of tokens that leaves must not depend on the data.
      const ignored = run.data.kind === 'text' && !protection ? classesOf(runModel.model)?.ignore : undefined;
      // An order that waited behind another was planned without its steps.
      const mayStep = protection && (() => counters.stepsSinceEncode < protection.budget.stepsLeft);
      training = createTraining({ ...context, learner, source: parted, ignored, mayStep });
      if (trainer) training = trainer.waits.around(training, () => learner.discard());
    }
    const scores = new DeltaScores({
      // What is measured on the data of a peer with a promise to keep would tell of them.
      gradients: protection ? undefined : this.#gradientsAt(head),
      data,
      executor: this.#parts.executor,
      schedule,
    });
    this.#opened = { head, counters, source, training, scores, position };
    if (training) this.#startUnder(protection?.terms);
    return this.#state();
  }

  #gradientsAt(head: Head): HeldOutGradients | undefined {
    const { learner, trainer } = this.#parts;
    if (trainer?.canGiveGradients) return gradientsOfTrainer(trainer, head);
    return learner?.gradient
      ? gradientsOfLearner({ inputs: learner.inputs, gradient: learner.gradient }, head)
      : undefined;
  }

  /**
   * Unsent work of other terms is given up, with all that remembers it: it would leave under a promise that it was not
   * made for, or unpaid.
   */
  #startUnder(terms = ''): void {
    const { head, counters } = this.#required();
    if ((counters.terms ?? '') === terms && !counters.isProtected) return;
    head.sent = [];
    head.newest = undefined;
    this.#reset(true);
    const fresh = {
      terms,
      isProtected: false,
      stepsSinceEncode: 0,
      lossSum: 0,
      stepLossSum: 0,
      moreTokens: 0,
    };
    Object.assign(counters, fresh satisfies Partial<TrainingCounters>);
  }

  /** What must hear of changed parameters. */
  get #vectors(): SharedVectors | undefined {
    return this.#parts.learner ?? this.#parts.trainer?.vectors;
  }

  #required(): Opened {
    if (!this.#opened) throw new EngineError('expected open() first', { code: 'not-open' });
    return this.#opened;
  }

  #state(): EngineState {
    const { head, counters } = this.#required();
    const { protection } = this.#parts;
    return {
      head: head.position,
      undoable: head.applied.map(({ position }) => position),
      tensors: nameVector(head.parameters).cid,
      parameters: head.parameters.length,
      sent: head.sent.map(({ delta }) => delta),
      newest: head.sent.find(({ delta }) => delta.blob === head.newest)?.delta,
      step: counters.step,
      device: this.#parts.device,
      trainer: this.#parts.trainer?.name,
      stepParts: this.#parts.stepParts,
      documents: this.#parts.data.report,
      samples: this.#parts.data.samples,
      privacy: protection && {
        ...protection.state(),
        unpaidSteps: counters.stepsSinceEncode,
        stepsWithoutNoise: counters.stepsWithoutNoise,
      },
    };
  }

  /** What must be done right before a call, if that takes time: vectors come down from the device. */
  prepare(call: EngineCall): Promise<void> | undefined {
    const { moments } = this.#parts;
    const vectors = this.#vectors;
    this.#savesAtSettle = call === 'settle' && performance.now() - this.#savedMs >= checkpointIntervalMs;
    // What a block says of second moments is compared with the first ones.
    const what = this.#savesAtSettle || (call === 'apply' && moments) ? 'all' : pulls[call];
    return what && this.#opened && vectors?.isRemote ? vectors.pull(what) : undefined;
  }

  async train(plan: { readonly steps: number; readonly round: number }): Promise<TrainProgress> {
    const { training, counters } = this.#required();
    if (!training)
      throw new EngineError('Cannot train: this peer has no training data.', { code: 'no-data' });
    const { protection } = this.#parts;
    const allowed = protection?.stepsAfter(counters.stepsSinceEncode) ?? plan.steps;
    const job = training.plan({ ...plan, steps: Math.min(plan.steps, allowed) });
    await this.#trainings.run(job);
    return job.result();
  }

  pause(): Promise<void> {
    return this.#trainings.stop();
  }

  /** Back to the certified parameters, with a fresh optimizer. */
  #reset(all: boolean): void {
    const { head } = this.#required();
    const { optimizer } = this.#parts;
    const vectors = this.#vectors;
    giveUpTrained(head, all);
    vectors?.discard();
    optimizer.step = 0;
    for (const state of Object.values(optimizer.states)) state.fill(0);
    vectors?.push('all');
  }

  encode(from: Parameters<Engine['encode']>[0]): EncodedDelta {
    const { head, counters, training } = this.#required();
    if (from.base !== head.position.block)
      throw new EngineError(`encode: expected the head ${head.position.block} as base, got ${from.base}`, {
        code: 'unknown-parent',
        base: from.base,
        head: head.position.block,
      });
    const { init, executor, runModel, moments, protection } = this.#parts;
    const { run, runId, self } = init;
    let delta: EncodedDelta;
    try {
      delta = encodeTrained(head, counters, executor, {
        run,
        runDigest: runDigest(runId),
        self,
        moments,
        kept: runModel.averages,
        k: from.k ?? run.delta.k,
        pay: protection?.pay,
      });
    } catch (error) {
      if (error instanceof EngineError && error.code === 'not-finite') training?.giveUp();
      throw error;
    } finally {
      this.#vectors?.push('parameters');
    }
    this.#savedMs = performance.now();
    this.#unflushed = this.#parts.checkpoints.write(this.#description());
    return delta;
  }

  validate(
    blob: Uint8Array,
    expected: Parameters<Engine['validate']>[1],
  ): Awaited<ReturnType<Engine['validate']>> {
    const { blobBytesMax } = this.#parts.init.run.delta;
    const reason =
      blob.length > blobBytesMax
        ? `expected at most ${blobBytesMax} bytes, got ${blob.length}`
        : this.#parts.executor.problem(blob, expected);
    if (reason !== undefined) return { valid: false, reason };
    const { author, base } = expected;
    if (!this.#parts.init.run.aggregation.before?.includes('copies')) return { valid: true };
    const { executor } = this.#parts;
    const { cid } = nameBlob(blob, sha256);
    const like = executor.alike(cid, author, executor.decode(cid, blob, author, base).delta);
    return like.length > 0 ? { valid: true, like } : { valid: true };
  }

  scoreDeltas(
    deltas: readonly ScoredDelta[],
    blobs: ReadonlyMap<Cid, Uint8Array>,
  ): ReturnType<Engine['scoreDeltas']> {
    const { scores, counters } = this.#required();
    return scores.score(deltas, blobs, counters.microBatches);
  }

  execute(execution: ExecutionInput, blobs: ReadonlyMap<Cid, Uint8Array>): Cid {
    return this.#parts.executor.execute(this.#required().head, execution, blobs).tensors;
  }

  apply(
    block: Cid,
    execution: ExecutionInput,
    blobs: ReadonlyMap<Cid, Uint8Array>,
    own: readonly Cid[],
    carried = false,
  ): void {
    const { head, scores } = this.#required();
    const { executor, moments } = this.#parts;
    if (execution.parent !== head.position.block)
      throw new EngineError(
        `apply: expected a child of the head ${head.position.block}, got one of ${execution.parent}`,
        { code: 'unknown-parent', block, parent: execution.parent, head: head.position.block },
      );
    const { after } = executor.execute(head, execution, blobs);
    executor.forget();
    scores.noteBlock(execution);
    const inputs = execution.inputs.map((input) => ({
      ...input,
      ...executor.decode(input.blob, blobs.get(input.blob) as Uint8Array, input.author, input.base),
    }));
    const ours = new Set([...own, ...head.sent.map(({ delta }) => delta.blob)]);
    const taken = inputs.filter(({ blob }) => ours.has(blob));
    if (!own.every((blob) => taken.some((input) => input.blob === blob)))
      throw new EngineError(`apply: own blobs ${own.join(', ')} are not all among the inputs`, {
        code: 'missing-blob',
        own,
      });
    const heard = heardOf(inputs, { ...this.#parts.init.run.aggregation, parent: execution.parent });
    applyBlock(head, {
      position: { block, height: execution.height },
      after,
      carried,
      own: taken.map(({ blob, clip, delta: decoded }) => ({ blob, clip, decoded })),
      mean: taken.length > 0 && head.shift ? meanOf(heard, head.parameters.length) : undefined,
    });
    this.#vectors?.push('parameters');
    if (moments?.hear(execution.height, heard)) this.#vectors?.push('moments');
  }

  undo(block: Cid): void {
    undoBlock(this.#required().head, block);
    this.#vectors?.push('parameters');
  }

  settle(block: Cid): void {
    settleBlock(this.#required().head, block);
    if (this.#savesAtSettle) this.#save();
  }

  expire(blob: Cid): void {
    expire(this.#required().head, blob);
  }

  snapshot(): Awaited<ReturnType<Engine['snapshot']>> {
    const snapshot = this.#files.writeSnapshot(this.#required().head);
    this.#unflushed = snapshot.path;
    return snapshot;
  }

  install(state: Parameters<Engine['install']>[0]): void {
    const { head } = this.#required();
    const { path, block, height, tensors, own } = state;
    const { executor } = this.#parts;
    const values = readVector(path, head.parameters.length, tensors);
    const taken = head.sent.flatMap(({ delta: { blob }, decoded }) => {
      const clip = own.find((each) => each.blob === blob)?.clip;
      return clip === undefined ? [] : [{ blob, clip, decoded }];
    });
    installParameters(head, values, { block, height }, taken);
    executor.forget();
    this.#vectors?.push('parameters');
    this.#save();
  }

  fork(block: Cid): void {
    const { head } = this.#required();
    if (head.position.block !== block)
      throw new EngineError(`fork: expected θ of ${block}, it is that of ${head.position.block}`, {
        code: 'unknown-parent',
        block,
        head: head.position.block,
      });
    this.#files.writeFork(head);
  }

  rewind({ block, height, tensors, carry }: Parameters<Engine['rewind']>[0]): void {
    const { head } = this.#required();
    const values = this.#files.readFork(head, tensors);
    rewindParameters(head, values, { block, height }, carry);
    this.#parts.executor.forget();
    this.#vectors?.push('parameters');
    this.#save();
  }

  async evaluate(options: Parameters<Engine['evaluate']>[0] = {}): Promise<Evaluation> {
    const { init, data: own } = this.#parts;
    const { data, parameters = 'common', bytesMax } = options;
    const isTrainedOn =
      !data ||
      // A folder to train on may have got new files.
      (shareFiles(data, init.trainedOn ?? init.data) && shareFiles(data, own.filesRead?.() ?? data));
    const { part = isTrainedOn ? 'held-out' : 'all', field = isTrainedOn ? init.field : undefined } = options;
    const { speaker = isTrainedOn ? init.speaker : undefined } = options;
    const values =
      parameters === 'initial' ? firstParameters(init, this.#parts.runModel) : this.#copyOf(parameters);
    return this.#parts.inference.evaluate(values, { data, field, speaker, part, bytesMax });
  }

  /**
   * A copy of the parameters, running statistics as this engine has them: θ has none that anybody averaged. With
   * differential privacy they are those of θ, also where an earlier version has collected others.
   */
  #copyOf(which: 'common' | 'local'): Float32Array {
    const { head, counters } = this.#required();
    const copy = (which === 'local' ? head.local : head.parameters).slice();
    if (counters.isProtected || this.#parts.init.privacy) return copy;
    for (const { start, end } of this.#parts.runModel.averages)
      copy.set(head.local.subarray(start, end), start);
    return copy;
  }

  async evaluateSets(sets: readonly EvaluationSet[]): Promise<readonly SetResult[]> {
    return this.#parts.inference.evaluateSets(this.#copyOf('common'), sets);
  }

  async generate(prompt: string, options: GenerationOptions): Promise<string> {
    return this.#parts.inference.generate(this.#copyOf('common'), prompt, options);
  }

  exportOnnx(path: string, options?: ExportOptions): void {
    this.#parts.inference.exportOnnx(path, this.#copyOf('common'), options);
  }

  memory(): number {
    return process.memoryUsage.rss();
  }

  async close(): Promise<void> {
    await this.pause();
    try {
      if (this.#opened) this.#save();
    } finally {
      await this.#parts.trainer?.close();
    }
  }

  takeUnflushed(): string | undefined {
    const path = this.#unflushed;
    this.#unflushed = undefined;
    return path;
  }

  flushed(path: string): void {
    this.#parts.checkpoints.flushed(path);
  }

  #save(): void {
    this.#savedMs = performance.now();
    this.#parts.checkpoints.save(this.#description());
  }

  #description(): CheckpointContents {
    const { head, counters, source, position } = this.#required();
    const { optimizer, moments } = this.#parts;
    return describeEngine({ head, optimizer, counters, moments }, source?.position ?? position);
  }
}
