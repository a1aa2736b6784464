/**
 * How long a private step takes, in rows of the full context. The work of a lot depends on the data, so it is one more
 * coordinate of the step's Gaussian mechanism: a unit adds at most one row to it. The padded size follows from noisy sums alone.
 */

import { paddedDeviations } from './lots.ts';
import { addGaussianNoise } from './secret-random.ts';

/** What one row counts in a unit's vector, beside 1 for its clipped gradient. */
const rowWeight = 0.25;

/** The vector is this much longer, so the same ε takes 3 % more noise. */
export const timingNoiseFactor: number = Math.hypot(1, rowWeight);

export interface LotPaddingInit {
  /** The noise multiplier that the budget accounts for. */
  readonly noise: number;
  readonly rate: number;
  /** Enough for units that all fill the context. */
  readonly rowsMax: number;
}

function withNoise(rows: number, deviation: number): number {
  const sum = Float32Array.of(rows);
  addGaussianNoise(sum, { start: 0, end: 1 }, deviation);
  return sum[0] as number;
}

export class LotPadding {
  readonly #init: LotPaddingInit;
  readonly #withNoise: typeof withNoise;
  #newest = 0;
  #sum = 0;
  #lots = 0;

  constructor(init: LotPaddingInit, noised: typeof withNoise = withNoise) {
    this.#init = init;
    this.#withNoise = noised;
  }

  /** A size that a few lots in a thousand exceed. Earlier lots narrow it, as the prior of a Kalman filter does. */
  pad(rows: number): number {
    const { noise, rate, rowsMax } = this.#init;
    const variance = ((noise * timingNoiseFactor) / rowWeight) ** 2;
    this.#newest = this.#withNoise(rows, Math.sqrt(variance));
    const mean = this.#sum / Math.max(1, this.#lots);
    const meanVariance = variance / this.#lots;
    // Sampling varies most if a few units have all the work.
    const prior = meanVariance + (1 - rate) * (Math.max(1, mean) + Math.sqrt(meanVariance));
    const gain = this.#lots === 0 ? 1 : prior / (prior + variance);
    const padded = mean + gain * (this.#newest - mean) + paddedDeviations * Math.sqrt(gain * variance);
    return Math.min(rowsMax, Math.max(1, padded));
  }

  /** The newest lot has become a step. A discarded lot is never charged, so it must not shape later ones. */
  keep(): void {
    this.#sum += this.#newest;
    this.#lots++;
  }
}
