/**
 * Combines the replicated parameters, the local trainer and the evaluator over one state, which this file opens and
 * saves. All three are served by one process, in the order of their calls.
 */

import { assert, type Cid, EngineError, genesisHeightOf } from '@murmuration/base';
import {
  createObserverHead,
  errorFeedbackOf,
  type Head,
  holdParameters,
  nameOfVector,
  withTraining,
} from '@murmuration/delta';
import { reserveFiles, whenFreeSync } from '@murmuration/system';
import {
  freshCounters,
  type GenerativeReplay,
  type PreparedTrainer,
  ServedProbe,
  ServedSite,
  type ServedTrainer,
  serveTrainer,
  type TrainerParts,
  type TrainingState,
} from '@murmuration/training';
import { deltasRemembered } from '../defaults.ts';
import type { Checkpoints } from '../disk/checkpoint.ts';
import type { SavingProgress } from '../disk/checkpoint-file.ts';
import { stateFiles } from '../disk/state-files.ts';
import type { EngineState } from '../engine.ts';
import { type EvaluatorParts, serveEvaluator } from '../evaluator/served-evaluator.ts';
import {
  type CheckpointReport,
  type ChildInit,
  callNeeds,
  type EngineCall,
  type EngineCalls,
} from '../process/messages.ts';
import { fillFirstParameters } from '../shards/first-parameters.ts';
import type { VectorPlace } from '../shards/place-vectors.ts';
import { CheckpointSaver } from './checkpoint-saver.ts';
import { type Bookmarks, describeEngine, hasTrainingState, restoreEngine } from './engine-checkpoint.ts';
import { inheritCheckpoint } from './inherit-checkpoint.ts';
import { continueAfter, isAfter, type LastDelta } from './last-delta.ts';

type Work = EngineCall | 'saveIfDue';

const changingTheta: ReadonlySet<Work> = new Set(['apply', 'undo', 'install', 'rewind']);

/** The calls that change what a checkpoint contains. Steps do so after their call, too. */
const changing: ReadonlySet<Work> = new Set([
  ...changingTheta,
  'encode',
  'handOver',
  'discardUnsent',
  'settle',
  'expire',
]);

/** The calls as the child serves them: answers may come at once. */
export type ServedCalls = {
  readonly [Call in keyof EngineCalls]: (
    ...parameters: Parameters<EngineCalls[Call]>
  ) => Awaited<ReturnType<EngineCalls[Call]>> | ReturnType<EngineCalls[Call]>;
};

/** The calls, and what some of them must wait for. */
export interface ServedEngine extends ServedCalls {
  readonly device: EngineState['device'];
  /** Called right before each call. */
  prepare(call: Work): Promise<void> | undefined;
  /** For experiments in the same process, such as another rule to merge. */
  trainingState(): TrainingState;
  isCheckpointDue(): boolean;
  /** A failure is thrown by the next `encode` or `settle`. */
  saveIfDue(): void;
  /** The file that a call has just written and that is durable once somebody has flushed it, and says so. */
  takeUnflushed(): string | undefined;
  flushed(path: string): void;
}

/** What there is before `open`. */
interface Parts extends TrainerParts, EvaluatorParts, PreparedTrainer, VectorPlace {
  readonly init: ChildInit;
  readonly generative?: GenerativeReplay | undefined;
  readonly checkpoints: Checkpoints;
  readonly lastDeltas: Checkpoints;
  onCheckpoint(report: CheckpointReport): void;
}

/** What there is after it. */
interface Opened extends TrainingState {
  readonly trainer: ServedTrainer;
  readonly saver: CheckpointSaver;
  readonly disowned: Bookmarks['disowned'];
  /** As in `LastDelta`. */
  blobs: readonly Cid[];
}

function restore(parts: Parts, genesis: Cid): TrainingState & Bookmarks & { readonly isSaved: boolean } {
  const { init, runModel, runner, allocate } = parts;
  const { run } = init;
  const loaded = parts.checkpoints.load(run.follows !== undefined);
  const isSaved = loaded?.run === init.runId;
  function toGenesis(head: Head): void {
    fillFirstParameters(head, init, runModel);
    head.position = { block: genesis, height: genesisHeightOf(run) };
  }
  try {
    const common = createObserverHead(allocate(), genesis, errorFeedbackOf(init.run), runner);
    if (!isSaved) toGenesis(common);
    const { optimizer, moments, local, borrower } = parts.memoryFor(
      loaded !== undefined && hasTrainingState(loaded, runModel),
    );
    const head = local ? withTraining({ ...common, borrower }, local, allocate) : common;
    const state = { head, optimizer, moments, counters: freshCounters() };
    if (!loaded) return { ...state, samplerPosition: 0, disowned: [], isSaved };
    const bookmarks = isSaved
      ? restoreEngine(loaded, state)
      : inheritCheckpoint(loaded, state, { run, runModel, toGenesis: () => toGenesis(head) });
    return { ...state, ...bookmarks, isSaved };
  } finally {
    loaded?.close();
  }
}

function open(parts: Parts, genesis: Cid): Opened {
  const { init, checkpoints, lastDeltas } = parts;
  const state = restore(parts, genesis);
  const found = lastDeltas.load(init.run.follows !== undefined);
  found?.close();
  const last = found?.state as LastDelta | undefined;
  const isOutdated = last !== undefined && isAfter(last, state.counters);
  if (isOutdated) continueAfter(last, state, parts.runModel);
  const disowned = isOutdated ? last.blobs : state.disowned;
  const stepsLeft = parts.protection?.budget.stepsLeft;
  const trainer = serveTrainer(parts, state, (isOutdated ? last : state).samplerPosition);
  const saver = new CheckpointSaver(
    { dailyWrites: init.dailyWrites, isBesideTrainer: parts.trainer !== undefined && !init.privacy },
    {
      checkpoints,
      describe: () => describeEngine(state, { samplerPosition: trainer.position, disowned }),
      onPlan: (plan) => parts.onCheckpoint({ kind: 'checkpoint-plan', plan }),
      now: () => performance.now(),
    },
  );
  // A charge for the local part is saved at once, or the next start would repeat it.
  const wasCharged = parts.protection?.budget.stepsLeft !== stepsLeft;
  if (!state.isSaved || wasCharged) saver.noteChange();
  if (wasCharged) saver.save();
  // The trainer replaces `withheld`, so a copy of the state would not do.
  return Object.assign(state, { trainer, saver, disowned, blobs: last?.blobs ?? [] });
}

function stateOf(
  { head, counters }: Opened,
  { device, trainer, jobs, stepParts, data, protection }: Parts,
): EngineState {
  return {
    head: head.position,
    undoable: head.applied.map(({ position }) => position),
    tensors: nameOfVector(head.runner, head.parameters).cid,
    parameters: head.parameters.length,
    sent: head.sent.map(({ delta }) => delta),
    newest: head.sent.find(({ delta }) => delta.blob === head.newest)?.delta,
    step: counters.step,
    stepsSinceEncode: counters.stepsSinceEncode,
    device,
    trainer: jobs ? 'attached jobs' : trainer?.name,
    stepParts,
    documents: data.report,
    samples: data.samples,
    privacy: protection && {
      ...protection.state(),
      unpaidSteps: counters.stepsSinceEncode,
      stepsWithoutNoise: counters.stepsWithoutNoise,
    },
  };
}

export function serveEngine(parts: Parts): ServedEngine {
  const { init, reader, lastDeltas } = parts;
  let opened: Opened | undefined;
  let unflushed: string | undefined;
  /** Calls of `train` that have not ended. */
  let orders = 0;
  let isClosing = false;
  let releaseFiles: (() => void) | undefined;

  function required(): Opened {
    if (!opened) throw new EngineError('expected open() first', { code: 'not-open' });
    return opened;
  }

  function site(): ServedSite {
    const { trainer } = required();
    assert(trainer instanceof ServedSite, 'the peer is a site');
    return trainer;
  }

  function isCheckpointDue(): boolean {
    if (orders > 0) opened?.saver.noteChange();
    // θ_local would have to be copied first. The trainer's next reply brings it up to date.
    if (opened?.head.borrower?.isBehind) return false;
    return !init.reads && !isClosing && opened?.saver.isDue === true;
  }

  const { beforeWrite, ...evaluator } = serveEvaluator(parts, required);
  const parameters = holdParameters({
    head: () => required().head,
    reader,
    files: stateFiles(init.directory, parts.runner, (path) => {
      unflushed = path;
    }),
    onMoved: (block) => required().trainer.moved(block),
    save: () => required().saver.save(),
  });

  return {
    device: parts.device,
    ...parameters,
    ...evaluator,
    open(genesis) {
      if (opened) throw new EngineError('the engine is already open', { code: 'already-open' });
      opened = open(parts, genesis);
      return stateOf(opened, parts);
    },
    async train(plan) {
      const { trainer, saver, head } = required();
      if (plan.absence) parts.generative?.note(plan.absence, head);
      orders++;
      try {
        return await trainer.train(plan);
      } finally {
        orders--;
        saver.noteChange();
      }
    },
    beginSummedSteps: (block) => site().beginSummedSteps(block),
    siteGradient: () => site().siteGradient(),
    stepBySum: (sum) => site().stepBySum(sum),
    pause: () => opened?.trainer.pause(),
    encode(from) {
      const engine = required();
      const { trainer, saver, counters } = engine;
      saver.throwFailure();
      releaseFiles?.();
      // Waiting would hold up the calls that votes need, so the peer asks again. Pools and sites cannot repeat the call.
      if (init.watcher === 'peer') {
        const files = [lastDeltas.nextPath(), ...(parts.protection?.budget.files ?? [])];
        releaseFiles =
          init.run.pools || init.run.sites ? whenFreeSync(() => reserveFiles(files)) : reserveFiles(files);
      }
      const delta = trainer.encode(from);
      engine.blobs = [...engine.blobs, delta.blob].slice(-deltasRemembered);
      const state: LastDelta = { counters, samplerPosition: trainer.position, blobs: engine.blobs };
      unflushed = whenFreeSync(() => lastDeltas.write({ state, arrays: [] }));
      if (saver.isAllowed) void saver.saveInBackground();
      return delta;
    },
    async probeStatus(order) {
      const { trainer } = required();
      return trainer instanceof ServedProbe ? trainer.site.status(order) : undefined;
    },
    handOver: (blob) => required().trainer.handOver(blob),
    discardUnsent() {
      required().trainer.discardUnsent();
      required().saver.save();
    },
    apply(block, execution, blobs, own, carried) {
      const { disowned } = required();
      const contained = own.filter((blob) => !disowned.includes(blob));
      return parameters.apply(block, execution, blobs, contained, carried);
    },
    settle(block) {
      required().saver.throwFailure();
      parameters.settle(block);
    },
    fork(block) {
      parameters.fork(block);
      // Snapshots are those of the regular chain: provisional blocks are replayed from here.
      required().saver.save();
    },
    memory: () => process.memoryUsage.rss(),
    save() {
      void parts.trainer?.kept.save();
      return required().saver.saveInBackground();
    },
    async close() {
      isClosing = true;
      if (orders > 0 || parts.jobs) opened?.saver.noteChange();
      await opened?.trainer.pause();
      opened?.trainer.close();
      parts.generative?.save();
      const onProgress = (progress: SavingProgress): void => parts.onCheckpoint({ kind: 'saving', progress });
      try {
        opened?.saver.save(onProgress);
      } finally {
        await parts.trainer?.close((bytes) => onProgress({ bytes }));
      }
    },
    trainingState: required,
    isCheckpointDue,
    saveIfDue() {
      if (isCheckpointDue()) void required().saver.saveInBackground();
    },
    prepare(call) {
      if (changingTheta.has(call)) beforeWrite();
      if (changing.has(call)) opened?.saver.noteChange();
      const vectors = opened?.trainer.vectors;
      // What a block says of second moments is compared with the first ones.
      const what = call === 'saveIfDue' || (call === 'apply' && opened?.moments) ? 'all' : callNeeds[call];
      return what !== 'nothing' && vectors?.isRemote ? vectors.pull(what) : undefined;
    },
    takeUnflushed() {
      const path = unflushed;
      unflushed = undefined;
      return path;
    },
    flushed(path) {
      lastDeltas.flushed(path);
      releaseFiles?.();
    },
  };
}
