/** The size and number of a private peer's steps. They never follow from its data. */
import { type RunConfig, skippedRoundsOf } from '@murmuration/base';
import { type Owner, recipeOf } from '@murmuration/recipe';
import { privateAdapters } from '@murmuration/recipe/presets';

export interface PrivatePlan {
  /** Units that a step has on average. */
  readonly lotSize: number;
  /** The noise is calibrated to so many steps, unless the data are small. */
  readonly steps: number;
  readonly roundSteps: number;
}

/** Class sums are one step that draws every unit. */
const probePlan: PrivatePlan = { lotSize: Number.POSITIVE_INFINITY, steps: 1, roundSteps: 1 };

export const planOfRun = (run: RunConfig): PrivatePlan => ({
  lotSize: run.batch * run.inner.accumulate,
  steps: (run.rounds - skippedRoundsOf(run)) * run.round.steps,
  roundSteps: run.round.steps,
});

/** A step of the peer's own plan takes longer than a round of the other peers, so a round has one. */
export function privatePlanOf(run: RunConfig, self: Owner['self'], set?: Owner['set']): PrivatePlan {
  if (run.probe) return probePlan;
  const ofRun = planOfRun(run);
  const { lotSize, steps } = recipeOf(run, { self, set, privacy: true }).privacy;
  return {
    ...ofRun,
    lotSize: Math.max(lotSize, ofRun.lotSize),
    ...(steps > 0 && { steps: Math.min(steps, run.rounds - skippedRoundsOf(run)), roundSteps: 1 }),
  };
}

/** Of the run's learning rate. The noise in the weights grows with the root of the steps, so a longer run gets less. */
export const privateRateShare = (run: RunConfig, rateFactor: number): number =>
  rateFactor * Math.min(1, Math.sqrt(privateAdapters.rounds / planOfRun(run).steps));
