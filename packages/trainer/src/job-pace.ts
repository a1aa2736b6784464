/** Tells a diverged job by the pace of its change: the norm, divided by the square root of the steps. */
import { divergence } from './defaults.ts';
import { TrainerError } from './errors.ts';

export const squaresOf = (values: Float32Array): number => {
  let sum = 0;
  for (let at = 0; at < values.length; at++) sum += (values[at] as number) ** 2;
  return sum;
};

/** Returns the reference for later changes. `pace` is 0 before the first. Throws `TrainerError` `diverged`. */
export function nextPace(pace: number, norm: number, steps: number, weightsNorm: () => number): number {
  const { weightsShare, paceFactor, paceGrowth, firstFactor } = divergence;
  const own = norm / Math.sqrt(Math.max(1, steps));
  if (own > paceFactor * pace) {
    const share = norm / weightsNorm();
    if (pace > 0 ? share > weightsShare : Number.isFinite(share) && share > firstFactor)
      throw new TrainerError(
        `The job has diverged: its last ${steps} steps moved the weights by ${share.toPrecision(2)} times their norm, ` +
          'far more than earlier steps did. They were discarded. Lower the learning rate, or warm it up, and restart the job.',
        { code: 'diverged' },
      );
  }
  return pace > 0 ? Math.min(Math.max(pace, own), paceGrowth * pace) : own;
}
