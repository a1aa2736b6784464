/**
 * What parent and child say to each other, over the channel of `child_process.fork` with structured clone. The
 * parent's first message is the init; the child answers with `ready` or an error without an id. Then every request
 * carries an id that its response repeats. The parent waits for the disk where the child would have to stop training
 * for it.
 */
import type { ErrorMessage } from '@murmuration/base';
import type { ReadingProgress } from '@murmuration/datasets';
import type { DeviceChoice, TrainingTrouble, TrainProgress } from '@murmuration/training';
import type { SavingProgress } from '../disk/checkpoint-file.ts';
import type { CheckpointPlan, EngineInit, FullEngine } from '../engine.ts';

export type EngineCalls = Omit<FullEngine, 'pid'>;
export type EngineCall = keyof EngineCalls;

/** Every call, and what it needs of the vectors of a step on the host, where a device has newer ones. */
export const callNeeds: Readonly<Record<EngineCall, 'nothing' | 'parameters' | 'all'>> = {
  open: 'nothing',
  train: 'nothing',
  beginSummedSteps: 'nothing',
  siteGradient: 'nothing',
  stepBySum: 'nothing',
  pause: 'nothing',
  encode: 'all',
  handOver: 'parameters',
  discardUnsent: 'all',
  probeStatus: 'nothing',
  validate: 'nothing',
  scoreDeltas: 'nothing',
  execute: 'nothing',
  apply: 'parameters',
  undo: 'parameters',
  settle: 'nothing',
  expire: 'parameters',
  snapshot: 'nothing',
  install: 'all',
  fork: 'all',
  rewind: 'all',
  evaluate: 'parameters',
  evaluateKept: 'parameters',
  evaluateAnswers: 'parameters',
  evaluateRecitation: 'parameters',
  evaluateSets: 'parameters',
  evaluateSamples: 'parameters',
  saveParameters: 'parameters',
  answerQuery: 'parameters',
  rowsDigest: 'nothing',
  forward: 'parameters',
  generate: 'parameters',
  exportOnnx: 'parameters',
  memory: 'nothing',
  save: 'all',
  close: 'all',
};

/** The init without its callbacks, and with the device that the wish came to. */
export type ChildInit = Omit<EngineInit, 'signal' | `on${Capitalize<string>}` | 'device' | 'isReader'> & {
  /** Folder of another engine, with whose checkpoint this one begins; it writes none. */
  readonly reads?: string | undefined;
  readonly device: DeviceChoice;
  /** Who watches held files, if the engine is to wait for them. A peer's `encode` is refused with `heldFile` instead. */
  readonly watcher?: 'peer' | 'command' | undefined;
};

export type Request =
  | { readonly kind: 'init'; readonly init: ChildInit }
  | {
      readonly kind: 'call';
      readonly id: number;
      readonly call: EngineCall;
      readonly parameters: readonly unknown[];
    }
  | { readonly kind: 'flushed'; readonly path: string };

/** What the child reports of its checkpoints. */
export type CheckpointReport =
  | { readonly kind: 'checkpoint-plan'; readonly plan: CheckpointPlan }
  | { readonly kind: 'saving'; readonly progress: SavingProgress };

export type Response =
  | CheckpointReport
  | { readonly kind: 'ready'; readonly device: DeviceChoice }
  | { readonly kind: 'held'; readonly path: string }
  | { readonly kind: 'device-call'; readonly timeoutMs: number | undefined }
  | { readonly kind: 'device-failed'; readonly cause: string }
  | { readonly kind: 'failed'; readonly error: ErrorMessage }
  /** `unflushed`: a file that must be on the disk before the value is passed on. */
  | {
      readonly kind: 'value';
      readonly id: number;
      readonly value: unknown;
      readonly unflushed?: string | undefined;
    }
  | { readonly kind: 'error'; readonly id: number; readonly error: ErrorMessage }
  | { readonly kind: 'reading'; readonly progress: ReadingProgress }
  | { readonly kind: 'progress'; readonly progress: TrainProgress }
  | { readonly kind: 'trouble'; readonly trouble: TrainingTrouble };
