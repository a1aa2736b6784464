import { lossMeanSteps, risenLossMin } from '../defaults.ts';

/**
 * Sees a loss that rises far above its lowest level: steps do harm then, though each is finite. Gives the power of
 * ten that it has risen by, from `risenLossMin` on.
 */
export function createLossWatch(): (loss: number) => number | undefined {
  let mean: number | undefined;
  let lowest = Number.POSITIVE_INFINITY;
  return (loss) => {
    mean = mean === undefined ? loss : mean + (loss - mean) / lossMeanSteps;
    lowest = Math.min(lowest, mean);
    const times = mean / lowest;
    return lowest > 0 && times >= risenLossMin ? 10 ** Math.floor(Math.log10(times)) : undefined;
  };
}
