/**
 * The running statistics after a block (R129): the weighted mean of its authors', as in FedAvg. Variances are averaged,
 * not pooled, because the weights were trained on inputs that each peer normalized by its own variance.
 *
 * A delta's norm does not cover its statistics, so clipping and the robust rules do not either: outliers are limited
 * here, channel by channel.
 */
import type { StatisticsLayer } from '@murmuration/base';
import { liarsUsual, statisticsDeviationsMax, statisticsVarianceMin } from './defaults.ts';
import type { AggregationChoice } from './rules/aggregator.ts';
import { quantileOf, sumOf } from './rules/voices.ts';
import { statisticsCount } from './statistics.ts';

/** One input of a block. */
export interface WeightedStatistics {
  /** Empty if the author sent none: then it counts for the current values. */
  readonly statistics: Float32Array;
  readonly weight: number;
}

const clamp = (value: number, low: number, high: number): number => Math.min(high, Math.max(low, value));

/** Returns the narrowest bounds with `share` of the weight at or above the first, and at or below the second. */
function boundsOf(values: readonly number[], weights: readonly number[], share: number): [number, number] {
  const wanted = share * sumOf(weights);
  const negated = values.map((value) => -value);
  return [-quantileOf(negated, weights, wanted), quantileOf(values, weights, wanted)];
}

/** Where two medians exist, the value between them that is nearest to zero: one of two peers cannot inflate it. */
function medianOf(values: readonly number[], weights: readonly number[]): number {
  const [upper, lower] = boundsOf(values, weights, 0.5);
  return clamp(0, lower, upper);
}

/** Returns the next statistics of θ, whose `current` ones are in the order of a delta's. */
export function averageStatistics(
  current: Float32Array,
  inputs: readonly WeightedStatistics[],
  layers: readonly StatisticsLayer[],
  { rule = 'mean', before = [], liars = liarsUsual, outerStep }: AggregationChoice & { outerStep: number },
): Float32Array {
  const isRobust = rule !== 'mean' || before.length > 0;
  const present = inputs.map(({ weight }) => weight);
  const step = Math.min(1, outerStep);
  // Members that the block lacks (R123) count for the current values.
  const weights = [...present, (sumOf(present) * (1 - step)) / step];
  const total = sumOf(weights);

  function valuesAt(at: number): number[] {
    const kept = current[at] as number;
    const values = inputs.map(({ statistics }) => statistics[at] ?? kept);
    if (!isRobust) return [...values, kept];
    const [low, high] = boundsOf(values, present, 1 - liars);
    return [...values.map((value) => clamp(value, low, high)), kept];
  }

  const meanWithin = (values: readonly number[], low: number, high: number): number =>
    sumOf(values.map((value, index) => (weights[index] as number) * clamp(value, low, high))) / total;

  const next = new Float32Array(statisticsCount(layers));
  let start = 0;
  for (const { channels } of layers) {
    for (let at = start; at < start + channels; at++) {
      const means = valuesAt(at);
      const variances = valuesAt(at + channels);
      const center = medianOf(means, weights);
      const variance = Math.max(medianOf(variances, weights), statisticsVarianceMin);
      const reach = statisticsDeviationsMax * Math.sqrt(variance);
      next[at] = meanWithin(means, center - reach, center + reach);
      next[at + channels] = meanWithin(variances, 0, reach * reach);
    }
    start += 2 * channels;
  }
  return next;
}
