/** Whether one model is better than another on the same samples. */
import type { SampleLoss } from '@murmuration/engine';
import type { ModelComparison } from './personal.ts';

type Difference = Pick<ModelComparison, 'gain' | 'margin'>;

const studentQuantiles = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365];

/** The 97.5 % quantile of Student's t. Beyond the table, Fisher's expansion (Abramowitz and Stegun 26.7.5). */
export const studentQuantile = (degrees: number): number =>
  studentQuantiles[degrees - 1] ?? 1.96 + 2.372 / degrees + 2.823 / degrees ** 2 + 2.556 / degrees ** 3;

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const meanLoss = (samples: readonly SampleLoss[]): number =>
  sum(samples.map(({ nats }) => nats)) / sum(samples.map(({ size }) => size));

/**
 * By how much the mean loss of `own` is lower, and half the width of its 95 % interval, from two samples or more. Samples
 * differ in size, so the variance is that of a ratio estimator (Cochran 1977, equation 6.9).
 */
export function gainOver(other: readonly SampleLoss[], own: readonly SampleLoss[]): Difference {
  const gain = meanLoss(other) - meanLoss(own);
  const count = own.length;
  const residuals = own.map(({ nats, size }, at) => (other[at] as SampleLoss).nats - nats - gain * size);
  const variance = (sum(residuals.map((each) => each ** 2)) * count) / (count - 1);
  return {
    gain,
    margin: (studentQuantile(count - 1) * Math.sqrt(variance)) / sum(own.map(({ size }) => size)),
  };
}

export function verdictOf({ gain, margin }: Difference): ModelComparison['verdict'] {
  return gain > margin ? 'paid' : gain <= -margin ? 'not-paid' : 'unclear';
}
