import { loweredRate, rateShareMin } from '../defaults.ts';
import type { TrainingContext, TrainingCounters } from './training-context.ts';

/**
 * The local parameters lead nowhere: training goes on from the certified ones. A lower rate can only help where steps
 * from there are finite.
 */
export function giveUp({
  counters,
  reset,
  tell,
}: Pick<TrainingContext, 'counters' | 'reset' | 'tell'>): 'skipped' | 'stuck' {
  const { resetsInRow, stepsSinceEncode: lostSteps } = counters;
  const stuck = resetsInRow > 1;
  if (resetsInRow === 0) counters.rateShare = Math.max(rateShareMin, counters.rateShare * loweredRate);
  reset(resetsInRow > 0);
  counters.resets++;
  const given = { stepsSinceEncode: 0, lossSum: 0, moreTokens: 0, stepLossSum: 0, skippedInRow: 0 };
  Object.assign(counters, { ...given, resetsInRow: resetsInRow + 1 } satisfies Partial<TrainingCounters>);
  const { resets: count, step, rateShare: learningRateShare } = counters;
  // The second one in a row only does more thoroughly what the first one has told.
  if (resetsInRow !== 1) tell({ kind: 'training-reset', count, step, lostSteps, learningRateShare, stuck });
  return stuck ? 'stuck' : 'skipped';
}
