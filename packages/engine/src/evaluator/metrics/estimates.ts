/**
 * Confidence intervals in linear time and without random draws. An estimate comes with each row's influence on it (the
 * infinitesimal jackknife). Its variance is the sum of the squared influences, which are first summed within each patient:
 * the cluster-robust sandwich estimator (Liang & Zeger 1986).
 */
import type { Interval, Uncertainty } from '@murmuration/base/metrics';
import { intervalUnitsMin } from '../defaults.ts';

export type OfRow = (row: number) => number;

export interface Estimate {
  readonly value: number;
  /** The derivative of the value by the row's weight. */
  readonly influence: OfRow;
  /** Where the interval is symmetric. A `proportion` of the rows gets Wilson's interval. */
  readonly scale: keyof typeof scales | 'proportion';
  /** The customary variance for independent rows, where that is not the sandwich. */
  readonly variance?: number;
  /** Of the regression that it comes from, for the small-sample correction; 1 by default. */
  readonly coefficients?: number;
}

type ValuesOf<Estimates> = {
  [Name in keyof Estimates]: Estimates[Name] extends Estimate ? number : number | null;
};

/** The 97.5th percentile of the normal distribution. */
const z = 1.959963984540054;

export const sigmoid = (logit: number): number => 1 / (1 + Math.exp(-logit));

/** Each moves a value by a step on its scale, by the delta method. */
const scales = {
  linear: (value, step) => value + step,
  log: (value, step) => value * Math.exp(step / value),
  logit: (value, step) => sigmoid(Math.log(value / (1 - value)) + step / (value * (1 - value))),
  'log-complement': (value, step) => 1 - (1 - value) * Math.exp(-step / (1 - value)),
} satisfies Record<string, (value: number, step: number) => number>;

export function wilson(share: number, count: number): Interval {
  const center = share * count + z ** 2 / 2;
  const half = z * Math.sqrt(share * (1 - share) * count + z ** 2 / 4);
  return [Math.max(0, (center - half) / (count + z ** 2)), Math.min(1, (center + half) / (count + z ** 2))];
}

export const logitInterval = (value: number, variance: number): Interval => [
  scales.logit(value, -z * Math.sqrt(variance)),
  scales.logit(value, z * Math.sqrt(variance)),
];

/** The evaluated rows, and the independent units that they belong to. */
export class Sample {
  readonly #unitOfRow: number[] = [];
  readonly #unitOfGroup = new Map<unknown, number>();
  #units = 0;

  get rows(): number {
    return this.#unitOfRow.length;
  }

  get units(): number {
    return this.#units;
  }

  /** Adds a row. Without a group it is a unit by itself. */
  add(group?: unknown): void {
    const unit = this.#unitOfGroup.get(group) ?? this.#units++;
    if (group !== undefined) this.#unitOfGroup.set(group, unit);
    this.#unitOfRow.push(unit);
  }

  /** Some of the rows, numbered from 0. */
  subset(rows: readonly number[]): Sample {
    const subset = new Sample();
    for (const row of rows) subset.add(this.units < this.rows ? this.#unitOfRow[row] : undefined);
    return subset;
  }

  sum(of: OfRow): number {
    let sum = 0;
    for (let row = 0; row < this.rows; row++) sum += of(row);
    return sum;
  }

  mean(of: OfRow, scale: Estimate['scale']): Estimate {
    const value = this.sum(of) / this.rows;
    return { value, scale, influence: (row) => (of(row) - value) / this.rows };
  }

  /** With the correction of Stata and statsmodels. */
  #variance({ influence, variance, coefficients = 1 }: Estimate): number {
    const { rows, units } = this;
    if (units === rows && variance !== undefined) return variance;
    const sums = new Float64Array(units);
    for (let row = 0; row < rows; row++) (sums[this.#unitOfRow[row] as number] as number) += influence(row);
    const correction = ((units / (units - 1)) * (rows - 1)) / (rows - coefficients);
    return correction * sums.reduce((total, sum) => total + sum ** 2, 0);
  }

  /** So many independent rows would give a proportion the same variance (Kish 1965). */
  #effectiveRows(proportion: Estimate): number {
    const spread = proportion.value * (1 - proportion.value);
    if ((this.units === this.rows && proportion.variance === undefined) || spread === 0) return this.units;
    return Math.min(this.rows, spread / this.#variance(proportion));
  }

  interval(estimate: Estimate): Interval | undefined {
    const { value, scale } = estimate;
    if (this.units < intervalUnitsMin) return undefined;
    if (scale === 'proportion') return wilson(value, this.#effectiveRows(estimate));
    const step = z * Math.sqrt(this.#variance(estimate));
    const interval = [scales[scale](value, -step), scales[scale](value, step)] as const;
    const exceedsRounding = step > 1e-10 * Math.abs(value);
    return exceedsRounding && interval.every(Number.isFinite) ? interval : undefined;
  }

  /** Estimates as a result has them: their values, `null` where there is none, and their intervals. */
  summarize<Estimates extends Record<string, Estimate | undefined>>(
    estimates: Estimates,
  ): ValuesOf<Estimates> & Uncertainty {
    const values: Record<string, number | null> = {};
    const intervals: Record<string, Interval> = {};
    for (const [name, estimate] of Object.entries(estimates)) {
      values[name] = estimate?.value ?? null;
      const interval = estimate && this.interval(estimate);
      if (interval) intervals[name] = interval;
    }
    return {
      ...(values as ValuesOf<Estimates>),
      intervals,
      ...(this.units < this.rows && { clusters: this.units }),
    };
  }
}
