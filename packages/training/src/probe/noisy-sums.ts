/**
 * A site's class sums, with Gaussian noise. Seven statistics are released one after the other, each clipped by what the earlier
 * ones show. One with the share s of the budget gets noise of `noise` ÷ √s times its sensitivity. So together they cost as much as
 * one Gaussian mechanism with the multiplier `noise` (Dong, Roth and Su 2022; with adaptive shares, Smith and Thakurta 2022), for adding or removing a unit.
 */
import { addOuter, addScaled, dot, type ProbeSettings, triangleIn, triangleSize } from '@murmuration/base';
import { classSumsIn, groupCount, recordCount, sumsLength } from '@murmuration/delta';
import type { PrivateRandomness } from '../private/secret-random.ts';
import type { ProbeRecord, Work } from './records.ts';

/** Of the budget. The counts and the second moments get theirs by the noise, and the class sums get the rest. */
const shares = { norm: 0.02, center: 0.06, radius: 0.01, spread: 0.01 } as const;
/** Where the noise would hide a class of a few dozen records, the counts get more. */
const countShares = { usual: 0.04, noisy: 0.12, multiplierMax: 1.5 } as const;
/** Second moments help only while the noise in a class's mean is at most `meanNoiseMax` of the features' radius. */
const momentShares = { usual: 0.3, noisy: 0.02, meanNoiseMax: 0.25 } as const;

type Statistic = keyof typeof shares | 'counts' | 'sums' | 'moments';

/** A class whose noisy count is below so many deviations is left out: the site probably lacks it. */
const countDeviationsMin = 2.3;
/** Lengths are counted in bins of a quarter octave. A peak below so many deviations may be noise. */
const histogram = { bins: 24, ratio: 2 ** 0.25, deviationsMin: 3.5 } as const;
/** With several labels a record enters several sums. Beyond three labels and the total it is scaled down. */
const groupsNormMax = 2;
const recordsAtOnce = 64;

export interface Noise extends Pick<PrivateRandomness, 'addNoise'> {
  /** The standard deviation at a sensitivity of 1. */
  readonly multiplier: number;
}

export function noised(exact: ArrayLike<number>, deviation: number, { addNoise }: Noise): Float32Array {
  const values = Float32Array.from(exact);
  addNoise(values, [{ start: 0, end: values.length }], deviation);
  return values;
}

export const normOf = (values: ArrayLike<number>): number => Math.sqrt(dot(values, values));

/** A record relative to a center, at most `radius` long. */
function clipped({ features }: ProbeRecord, center: Float64Array, radius = Infinity): Float64Array {
  const offset = center.map((value, at) => (features[at] as number) - value);
  const factor = radius / normOf(offset);
  return factor < 1 ? offset.map((value) => value * factor) : offset;
}

/** James and Stein: the part of a noisy offset that is probably real. */
function shrunk(offset: Float64Array, deviation: number): Float64Array {
  const factor = Math.max(0, 1 - (offset.length * deviation * deviation) / dot(offset, offset)) || 0;
  return offset.map((value) => value * factor);
}

class Release {
  readonly #records: readonly ProbeRecord[];
  readonly #probe: ProbeSettings;
  readonly #noise: Noise;
  readonly #shares: Record<Statistic, number>;

  constructor(records: readonly ProbeRecord[], probe: ProbeSettings, noise: Noise) {
    this.#records = records;
    this.#probe = probe;
    this.#noise = noise;
    const counts = noise.multiplier > countShares.multiplierMax ? countShares.noisy : countShares.usual;
    this.#shares = { ...shares, counts, sums: 0, moments: 0 };
  }

  #deviation(statistic: Statistic, sensitivity: number): number {
    return (sensitivity * this.#noise.multiplier) / Math.sqrt(this.#shares[statistic]);
  }

  /** The most frequent distance from the records' centers, times `ratio` to the power of `above`; `most` if none stands out. */
  #usualLength(
    statistic: Statistic,
    centerOf: (record: ProbeRecord) => Float64Array,
    { most, above }: { readonly most: number; readonly above: number },
  ): number {
    const { bins, ratio, deviationsMin } = histogram;
    const exact = new Float64Array(bins);
    for (const record of this.#records) {
      const bin = Math.floor(Math.log(most / normOf(clipped(record, centerOf(record)))) / Math.log(ratio));
      (exact[Math.max(0, Math.min(bins - 1, bin))] as number) += record.weight;
    }
    const deviation = this.#deviation(statistic, 1);
    const counts = noised(exact, deviation, this.#noise);
    const smooth = [...counts].map(
      (count, bin) => (counts[bin - 1] ?? 0) + 2 * count + (counts[bin + 1] ?? 0),
    );
    const peak = Math.max(...smooth);
    if (peak < deviationsMin * Math.sqrt(6) * deviation) return most;
    return Math.min(most, most * ratio ** (above - 0.5 - smooth.indexOf(peak)));
  }

  #groupsOf({ labels, weight }: ProbeRecord): {
    readonly groups: readonly number[];
    readonly weight: number;
  } {
    const { multiple, classes } = this.#probe;
    if (!multiple) return { groups: labels, weight };
    return {
      groups: [...labels, classes],
      weight: weight * Math.min(1, groupsNormMax / Math.sqrt(labels.length + 1)),
    };
  }

  get #groupsNorm(): number {
    return this.#probe.multiple ? groupsNormMax : 1;
  }

  counts(): Float32Array {
    const exact = new Float64Array(groupCount(this.#probe));
    for (const record of this.#records) {
      const { groups, weight } = this.#groupsOf(record);
      for (const group of groups) (exact[group] as number) += weight;
    }
    const deviation = this.#deviation('counts', this.#groupsNorm);
    const counts = noised(exact, deviation, this.#noise).map((count) =>
      count > countDeviationsMin * deviation ? count : 0,
    );
    this.#shareRest(counts.filter((count) => count > 0));
    return counts;
  }

  #shareRest(counts: Float32Array): void {
    const mean = counts.reduce((sum, count) => sum + count, 0) / counts.length;
    const meanNoise = (this.#noise.multiplier * Math.sqrt(this.#probe.width)) / mean;
    this.#shares.moments = meanNoise <= momentShares.meanNoiseMax ? momentShares.usual : momentShares.noisy;
    this.#shares.sums = 1 - Object.values(this.#shares).reduce((sum, share) => sum + share);
  }

  /** Pretrained features lie far from the origin, so they are clipped around their mean, relative to `origin`. */
  center(origin: Float64Array, count: number): { readonly mean: Float64Array; readonly radius: number } {
    const most = this.#usualLength('norm', () => origin, { most: this.#probe.radius, above: 0.5 });
    const exact = new Float64Array(origin.length);
    for (const record of this.#records) addScaled(exact, clipped(record, origin, most), record.weight);
    const deviation = this.#deviation('center', most);
    const noisy = Float64Array.from(noised(exact, deviation, this.#noise), (sum) => sum / count);
    const mean = shrunk(noisy, deviation / count);
    const center = origin.map((value, at) => value + (mean[at] as number));
    return { mean, radius: this.#usualLength('radius', () => center, { most, above: 0 }) };
  }

  sums(
    center: Float64Array,
    radius: number,
  ): { readonly sums: readonly Float32Array[]; readonly deviation: number } {
    const exact = Array.from({ length: groupCount(this.#probe) }, () => new Float64Array(center.length));
    for (const record of this.#records) {
      const [{ groups, weight }, offset] = [this.#groupsOf(record), clipped(record, center, radius)];
      for (const group of groups) addScaled(exact[group] as Float64Array, offset, weight);
    }
    const deviation = this.#deviation('sums', radius * this.#groupsNorm);
    return { sums: exact.map((sum) => noised(sum, deviation, this.#noise)), deviation };
  }

  /** In the Frobenius norm each value off the diagonal counts twice, so it needs half of the variance. */
  async *moments(
    centerOf: (record: ProbeRecord) => Float64Array,
    most: number,
  ): Work<{ readonly moments: Float32Array; readonly variance: number }> {
    const { width } = this.#probe;
    const spread = this.#usualLength('spread', centerOf, { most, above: -1 });
    const exact = new Float64Array(triangleSize(width));
    const scatter = triangleIn(exact, width);
    for (const [at, record] of this.#records.entries()) {
      addOuter(scatter, clipped(record, centerOf(record), spread), record.weight);
      if (at % recordsAtOnce === 0) yield 1;
    }
    const deviation = this.#deviation('moments', spread * spread) / Math.SQRT2;
    for (const row of scatter) (row[row.length - 1] as number) /= Math.SQRT2;
    const moments = noised(exact, deviation, this.#noise);
    for (let row = 1; row <= width; row++) (moments[triangleSize(row) - 1] as number) *= Math.SQRT2;
    return { moments, variance: deviation * deviation };
  }
}

/** The vector that `classSumsIn` reads. */
export async function* noisySums(
  records: readonly ProbeRecord[],
  probe: ProbeSettings,
  noise: Noise,
): Work<Float32Array> {
  const release = new Release(records, probe, noise);
  const vector = new Float32Array(sumsLength(probe));
  const sent = classSumsIn(vector, probe);
  sent.counts.set(release.counts());
  const origin = new Float64Array(probe.width).fill(probe.offset);
  const { mean, radius } = release.center(origin, Math.max(1, recordCount(sent, probe)));
  const center = mean.map((value) => value + probe.offset);
  const { sums, deviation } = release.sums(center, radius);
  const centers = sums.map((sum, group) => {
    const count = sent.counts[group] as number;
    if (count === 0) return center;
    sent.sums[group]?.set(sum.map((value, at) => value + count * (mean[at] as number)));
    sent.variances[group] = deviation * deviation;
    const offset = shrunk(
      Float64Array.from(sum, (value) => value / count),
      deviation / count,
    );
    return offset.map((value, at) => value + (center[at] as number));
  });
  const centerOf = ({ labels: [label = 0] }: ProbeRecord): Float64Array =>
    (!probe.multiple && centers[label]) || center;
  const { moments, variance } = yield* release.moments(centerOf, radius);
  sent.moments.set(moments);
  sent.variances[centers.length] = variance;
  return vector;
}
