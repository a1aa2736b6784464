/** The size and number of a private peer's steps. They follow from the run's settings alone. */
import type { PeerId, RunConfig } from '@murmuration/base';
import { fineTunesText, skippedRoundsOf } from '@murmuration/base/internal';
import { privatePlan } from '../defaults.ts';

export interface PrivatePlan {
  /** Units that a step has on average. */
  readonly lotSize: number;
  /** The noise is calibrated to so many steps, unless the data are small. */
  readonly steps: number;
  readonly roundSteps: number;
}

export const planOfRun = (run: RunConfig): PrivatePlan => ({
  lotSize: run.batch * run.inner.accumulate,
  steps: (run.rounds - skippedRoundsOf(run)) * run.round.steps,
  roundSteps: run.round.steps,
});

/**
 * The peer's own plan where a fine-tuning run was not made for DP-SGD: it stops early, or is somebody else's pool or part
 * with small batches. Elsewhere the founder's settings count.
 */
export function privatePlanOf(run: RunConfig, self: PeerId): PrivatePlan {
  const ofRun = planOfRun(run);
  const { lotSize, steps, roundSteps } = privatePlan;
  const isOfOthers = (run.pools ?? run.partOf) && !run.privacy && !run.founders.includes(self);
  const isUnsuited = run.trusted?.earlyStopping || (isOfOthers && ofRun.lotSize < lotSize);
  if (!fineTunesText(run) || !isUnsuited) return ofRun;
  return {
    lotSize: Math.max(lotSize, ofRun.lotSize),
    steps: Math.min(steps, (run.rounds - skippedRoundsOf(run)) * roundSteps),
    roundSteps,
  };
}
