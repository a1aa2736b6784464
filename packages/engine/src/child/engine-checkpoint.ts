/**
 * An engine's whole state as a checkpoint's facts and arrays, and back. Arrays in order: the optimizer's states, the
 * sum of the step that is under way if there is one, those of the head, what the peer withholds, those of the common
 * second moments.
 */

import { type Cid, EngineError } from '@murmuration/base';
import type { BlockPosition, Head } from '@murmuration/delta';
import { type CheckpointArray, type CheckpointContents, describeHead, restoreHead } from '@murmuration/delta';
import {
  type RunModel,
  type TrainingCounters,
  type TrainingState,
  unchargedStepsOf,
} from '@murmuration/training';
import { readCheckpoint } from '../disk/checkpoint.ts';
import type { CheckpointFile } from '../disk/checkpoint-file.ts';

/** What the checkpoint holds beside the arrays. */
interface SavedState {
  readonly head: unknown;
  readonly optimizer: {
    /** Names of the state arrays, in order. */
    readonly states: readonly string[];
    readonly step: number;
    readonly collected: number;
  };
  readonly samplerPosition: number;
  readonly counters: TrainingCounters;
  /** Absent where each peer keeps its own second moments. */
  readonly moments?: unknown;
  readonly disowned?: readonly Cid[];
  readonly withholds?: boolean;
}

/** What a checkpoint keeps beside the training state. */
export interface Bookmarks {
  readonly samplerPosition: number;
  /** Own deltas that θ_local does not contain, since they were made before a crash: see `last-delta.ts`. */
  readonly disowned: readonly Cid[];
}

/** What must be kept to go on as if nothing had happened. */
export function describeEngine(
  parts: TrainingState,
  { samplerPosition, disowned }: Bookmarks,
): CheckpointContents {
  const { head, optimizer, counters, withheld } = parts;
  const { step, states } = optimizer;
  // The sum of a lot that is under way has no noise yet.
  const collected = counters.terms ? 0 : optimizer.collected;
  const described = describeHead(head);
  const moments = parts.moments?.describe();
  const state: SavedState = {
    head: described.state,
    optimizer: { states: Object.keys(states), step, collected },
    samplerPosition,
    counters,
    ...(disowned.length > 0 && { disowned }),
    ...(moments && { moments: moments.state }),
    ...(withheld && { withholds: true }),
  };
  const underWay: CheckpointArray[] = optimizer.sum && collected > 0 ? [optimizer.sum] : [];
  return {
    state,
    arrays: [
      ...Object.values(states),
      ...underWay,
      ...described.arrays,
      ...(withheld ? [withheld] : []),
      ...(moments?.arrays ?? []),
    ],
  };
}

/**
 * Fills the parts from a checkpoint. Where a trainer made the steps before, or makes them now,
 * there are no optimizer's states on one side: it begins afresh.
 */
export function restoreEngine(loaded: CheckpointFile, parts: TrainingState): Bookmarks {
  const { state, arrays } = loaded;
  const saved = state as SavedState;
  const { head, optimizer, counters } = parts;
  const names = Object.keys(optimizer.states);
  const isSame = saved.optimizer.states.join() === names.join();
  if (!isSame && saved.optimizer.states.length > 0 && names.length > 0)
    throw new EngineError(
      'Cannot resume from the checkpoint: it contains the optimizer states ' +
        `${saved.optimizer.states.join(', ')}, but this run uses ${names.join(', ')}.`,
      { code: 'foreign-checkpoint', expected: names, got: saved.optimizer.states },
    );
  for (const name of saved.optimizer.states) arrays.fill(optimizer.states[name]);
  optimizer.step = isSame ? saved.optimizer.step : 0;
  if (saved.optimizer.collected > 0) arrays.fill(optimizer.sum);
  // A step that was begun in parts and is made in one now begins anew.
  optimizer.collected = optimizer.sum && isSame ? saved.optimizer.collected : 0;
  restoreHead(head, saved.head, arrays);
  if (saved.withholds) parts.withheld = new Float32Array(arrays.take());
  parts.moments?.restore(saved.moments, arrays);
  const bookmarks = restoreCounters(loaded, counters);
  if (optimizer.collected === 0) counters.stepLossSum = 0;
  return bookmarks;
}

export function restoreCounters({ state }: CheckpointFile, counters: TrainingCounters): Bookmarks {
  const saved = state as SavedState;
  // Earlier versions did not count them: there all steps were.
  Object.assign(counters, { stepsWithoutNoise: saved.counters.step }, saved.counters);
  return { samplerPosition: saved.samplerPosition, disowned: saved.disowned ?? [] };
}

/** Whether an engine without data must keep more than θ: a used optimizer, or trained values that no delta carries. */
export function hasTrainingState({ state }: CheckpointFile, { kept }: RunModel): boolean {
  const { optimizer, counters } = state as SavedState;
  return optimizer.step > 0 || optimizer.collected > 0 || (kept.length > 0 && counters.step > 0);
}

/** The head alone, for whoever only reads: the vectors of the optimizer stay where they are. */
export function restoreHeadAlone({ state, arrays }: CheckpointFile, head: Head): void {
  const { optimizer, head: facts } = state as SavedState;
  const before = optimizer.states.length + (optimizer.collected > 0 ? 1 : 0);
  for (let skipped = 0; skipped < before; skipped++) arrays.fill(undefined);
  restoreHead(head, facts, arrays);
}

/** Steps in the newest checkpoint of which no delta was made yet; `undefined` where there is none. */
export function checkpointSteps(directory: string, runId: Cid): number | undefined {
  const found = readCheckpoint(directory, runId);
  found?.close();
  return found && unchargedStepsOf((found.state as SavedState).counters);
}

/** Steps up to the newest checkpoint that were trained without differential privacy, sent or not. */
export function checkpointStepsWithoutNoise(directory: string): number {
  const found = readCheckpoint(directory);
  found?.close();
  if (!found) return 0;
  const { terms, stepsWithoutNoise, stepsSinceEncode } = (found.state as SavedState).counters;
  return stepsWithoutNoise + (terms ? 0 : stepsSinceEncode);
}

/** The block that the newest checkpoint in an engine's folder stands at; `undefined` where this run has none. */
export function checkpointPosition(directory: string, runId: Cid): BlockPosition | undefined {
  const found = readCheckpoint(directory);
  found?.close();
  const saved = found?.run === runId ? (found.state as SavedState) : undefined;
  return (saved?.head as Pick<Head, 'position'> | undefined)?.position;
}
