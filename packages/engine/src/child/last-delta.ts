/**
 * R366: The few facts that are saved before each delta leaves, in place of a checkpoint.
 *
 * They show whether deltas have left since the checkpoint. If so, its θ_local and residual hold work that those deltas
 * have sent, and lack the deltas themselves. So the engine drops both, and takes its earlier deltas for those of another
 * peer: blocks move θ_local along with θ. Nothing counts twice, and the step count and the position in the data continue.
 * What deltas do not carry, a local part or running statistics, stays as the checkpoint has it.
 */
import type { Cid } from '@murmuration/base';
import { giveUpTrained, isTrainingHead } from '@murmuration/delta';
import {
  type RunModel,
  type TrainingCounters,
  type TrainingState,
  unchargedStepsOf,
} from '@murmuration/training';

export interface LastDelta {
  /** Right after the delta. */
  readonly counters: TrainingCounters;
  readonly samplerPosition: number;
  /** The newest deltas made in this folder, oldest first. */
  readonly blobs: readonly Cid[];
}

/** Whether the delta was made after the state that has these counters. Each delta has at least one new step. */
export const isAfter = ({ counters }: LastDelta, { step, stepsSinceEncode }: TrainingCounters): boolean =>
  counters.step > step - stepsSinceEncode;

/** Makes the state of an older checkpoint one from which training can continue after the delta. */
export function continueAfter(
  last: LastDelta,
  { head, optimizer, counters }: TrainingState,
  { kept }: RunModel,
): void {
  head.sent = [];
  head.newest = undefined;
  head.applied = head.applied.map((block) => ({ ...block, own: [], mean: undefined }));
  if (isTrainingHead(head)) giveUpTrained(head, false, kept);
  optimizer.collected = 0;
  // The moments may stem from private steps that were never paid for.
  if (counters.terms) {
    optimizer.step = 0;
    for (const state of Object.values(optimizer.states)) state.fill(0);
  }
  // The optimizer is the checkpoint's, and so are the privacy terms under which it was trained.
  const { terms, isProtected: _, unchargedSteps: __, ...progress } = last.counters;
  // The next delta was charged for the checkpoint's unsent steps, unless they had been discarded by then.
  if (counters.terms && (terms !== counters.terms || progress.resets !== counters.resets))
    counters.unchargedSteps = unchargedStepsOf(counters);
  Object.assign(counters, progress, { stepLossSum: 0 });
}
