/**
 * Combines the replicated parameters, the local trainer and the evaluator over one state, which this file opens and
 * saves. All three are served by one process, in the order of their calls.
 */
import { type Cid, EngineError } from '@murmuration/base';
import { type EvaluatorParts, serveEvaluator } from '@murmuration/evaluator';
import {
  type CheckpointContents,
  createObserverHead,
  errorFeedbackOf,
  holdParameters,
  nameOfVector,
  withTraining,
} from '@murmuration/parameters';
import type { PreparedTrainer } from '@murmuration/training';
import { freshCounters, ServedTrainer, type TrainerParts, type TrainingState } from '@murmuration/training';
import { checkpointIntervalMs } from '../defaults.ts';
import type { Checkpoints } from '../disk/checkpoint.ts';
import { stateFiles } from '../disk/state-files.ts';
import type { EngineState } from '../engine.ts';
import type { ChildInit, EngineCall, EngineCalls } from '../process/messages.ts';
import { fillFirstParameters } from '../shards/first-parameters.ts';
import type { VectorPlace } from '../shards/place-vectors.ts';
import { describeEngine, hasOptimizerState, restoreEngine } from './engine-checkpoint.ts';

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
interface Parts extends TrainerParts, EvaluatorParts, PreparedTrainer, VectorPlace {
  readonly init: ChildInit;
  readonly checkpoints: Checkpoints;
}

/** What there is after it. */
interface Opened extends TrainingState {
  readonly trainer: ServedTrainer;
}

function open(parts: Parts, genesis: Cid): Opened {
  const { init, runModel, runner, allocate } = parts;
  const loaded = parts.checkpoints.load();
  const common = createObserverHead(allocate(), genesis, errorFeedbackOf(init.run), runner);
  if (!loaded) fillFirstParameters(common, init, runModel);
  const { optimizer, moments } = parts.memoryFor(loaded !== undefined && hasOptimizerState(loaded));
  const head =
    optimizer.parameters.length > 0 ? withTraining(common, optimizer.parameters, allocate) : common;
  const state = { head, optimizer, moments, counters: freshCounters() };
  return { ...state, trainer: new ServedTrainer(parts, state, loaded ? restoreEngine(loaded, state) : 0) };
}

function stateOf(
  { head, counters }: Opened,
  { device, trainer, stepParts, data, protection }: Parts,
): EngineState {
  return {
    head: head.position,
    undoable: head.applied.map(({ position }) => position),
    tensors: nameOfVector(head.runner, head.parameters).cid,
    parameters: head.parameters.length,
    sent: head.sent.map(({ delta }) => delta),
    newest: head.sent.find(({ delta }) => delta.blob === head.newest)?.delta,
    step: counters.step,
    device,
    trainer: trainer?.name,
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
  const { init, reader, checkpoints } = parts;
  let opened: Opened | undefined;
  let unflushed: string | undefined;
  let savedMs = 0;
  /** Decided before a call to settle, while a device's vectors can still come down. */
  let savesAtSettle = false;

  function required(): Opened {
    if (!opened) throw new EngineError('expected open() first', { code: 'not-open' });
    return opened;
  }

  function toSave(): CheckpointContents {
    savedMs = performance.now();
    return describeEngine(required(), required().trainer.position);
  }

  const save = (): void => checkpoints.save(toSave());
  const parameters = holdParameters({
    head: () => required().head,
    reader,
    files: stateFiles(init.directory, parts.runner, (path) => {
      unflushed = path;
    }),
    onMoved: (block) => required().trainer.moved(block),
    save,
  });

  return {
    ...parameters,
    ...serveEvaluator(parts, required),
    open(genesis) {
      if (opened) throw new EngineError('the engine is already open', { code: 'already-open' });
      opened = open(parts, genesis);
      return stateOf(opened, parts);
    },
    train: (plan) => required().trainer.train(plan),
    pause: () => opened?.trainer.pause(),
    encode(from) {
      const delta = required().trainer.encode(from);
      unflushed = checkpoints.write(toSave());
      return delta;
    },
    settle(block) {
      parameters.settle(block);
      if (savesAtSettle) save();
    },
    memory: () => process.memoryUsage.rss(),
    async close() {
      await opened?.trainer.pause();
      try {
        if (opened) save();
      } finally {
        await parts.trainer?.close();
      }
    },
    prepare(call) {
      const vectors = opened?.trainer.vectors;
      savesAtSettle = call === 'settle' && performance.now() - savedMs >= checkpointIntervalMs;
      // What a block says of second moments is compared with the first ones.
      const what = savesAtSettle || (call === 'apply' && opened?.moments) ? 'all' : pulls[call];
      return what && vectors?.isRemote ? vectors.pull(what) : undefined;
    },
    takeUnflushed() {
      const path = unflushed;
      unflushed = undefined;
      return path;
    },
    flushed: (path) => checkpoints.flushed(path),
  };
}
