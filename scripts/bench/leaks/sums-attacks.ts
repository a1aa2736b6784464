/** Attacks on one site's class sums. Each returns a score for a candidate record: the higher, the more likely it is in the data. */
import {
  addOuter,
  addScaled,
  Cholesky,
  dot,
  type ProbeSettings,
  quadraticForm,
  type Triangle,
  triangleIn,
  triangleSize,
} from '@murmuration/base';
import { classSumsIn } from '@murmuration/delta';
import { secretRandomness } from '../../../packages/training/src/private/secret-random.ts';
import { type Noise, noisySums, normOf } from '../../../packages/training/src/probe/noisy-sums.ts';
import { finish, type ProbeRecord } from '../../../packages/training/src/probe/records.ts';

export type Score = (candidate: ProbeRecord) => number | Promise<number>;

export interface Release {
  readonly probe: ProbeSettings;
  readonly multiplier: number;
  readonly sent: ReturnType<typeof classSumsIn>;
  /** Every noisy statistic in the order of its drawing, including those that a site keeps to itself. */
  readonly draws: readonly { readonly values: Float32Array; readonly deviation: number }[];
}

/** Of other texts of the same kind. */
export interface Background {
  readonly mean: Float64Array;
  readonly covariance: Triangle;
  /** The solver for the covariance of `count` records, plus `variance` in every direction. */
  whitener(count: number, variance: number): (features: Float32Array) => Float64Array;
}

/** Ridges, as shares of the trace. Second moments get more: their sampling error grows with the square of a variance. */
const ridges = { sums: 1e-4, moments: 1e-2, span: 1e-8 } as const;

const labelOf = ({ labels: [label = 0] }: ProbeRecord): number => label;
const traceOf = (matrix: Triangle): number => matrix.reduce((sum, row) => sum + Number(row.at(-1)), 0);
const minus = (values: ArrayLike<number>, center: ArrayLike<number>, times = 1): Float64Array =>
  new Float64Array(values).map((value, at) => value - times * Number(center[at]));

const withRidge = (matrix: Triangle, ridge: number, factor = 1): Cholesky =>
  new Cholesky(
    matrix.map((row, at) => row.map((value, column) => factor * value + (column === at ? ridge : 0))),
  );

const momentsIn = ({ sent, probe }: Release): Triangle =>
  triangleIn(new Float64Array(sent.moments), probe.width);

export async function release(
  records: readonly ProbeRecord[],
  probe: ProbeSettings,
  multiplier: number,
): Promise<Release> {
  const draws: Release['draws'][number][] = [];
  const addNoise: Noise['addNoise'] = (values, ranges, deviation) => {
    secretRandomness.addNoise(values, ranges, deviation);
    draws.push({ values: values.slice(), deviation });
  };
  const sent = classSumsIn(await finish(noisySums(records, probe, { multiplier, addNoise })), probe);
  return { probe, multiplier, sent, draws };
}

export function backgroundOf(all: readonly Float32Array[]): Background {
  const mean = new Float64Array(all[0]?.length ?? 0);
  for (const features of all) addScaled(mean, features, 1 / all.length);
  const covariance = triangleIn(new Float64Array(triangleSize(mean.length)), mean.length);
  for (const features of all) addOuter(covariance, minus(features, mean), 1 / all.length);
  return {
    mean,
    covariance,
    whitener(count, variance) {
      const solver = withRidge(covariance, variance, count);
      const known = new Map<Float32Array, Float64Array>();
      return (features) => {
        const whitened = known.get(features) ?? solver.solve(minus(features, mean));
        known.set(features, whitened);
        return whitened;
      };
    },
  };
}

/** For `bySum`, from one release of a class of `count` records. */
export const sumWhitener = (
  { covariance, whitener }: Background,
  { sent }: Release,
  count: number,
): ReturnType<Background['whitener']> =>
  whitener(
    count - 1,
    Math.max(...sent.variances.subarray(0, -1)) + count * ridges.sums * traceOf(covariance),
  );

/** The correlation with its class's sum, after whitening. Clipping hides the record's length. */
export function bySum(
  { sent }: Release,
  { mean }: Background,
  whitened: ReturnType<Background['whitener']>,
): Score {
  const totals = sent.sums.map((sum, label) => minus(sum, mean, sent.counts[label]));
  return (candidate) => {
    const direction = whitened(candidate.features);
    const length = Math.sqrt(dot(direction, candidate.features) - dot(direction, mean));
    return dot(direction, totals[labelOf(candidate)] as Float64Array) / length;
  };
}

/** A record lies in the span of the second moments, so its leverage is small. The ridge exceeds the noise's eigenvalues. */
export function byLeverage(released: Release): Score {
  const { sent, probe } = released;
  const moments = momentsIn(released);
  const noise = 2.5 * Math.sqrt(probe.width * Number(sent.variances.at(-1)));
  const solver = withRidge(moments, noise + ridges.span * traceOf(moments));
  return (candidate) => {
    const label = labelOf(candidate);
    const offset = minus(candidate.features, sent.sums[label] as Float32Array, 1 / (sent.counts[label] || 1));
    return -dot(offset, solver.solve(offset)) / dot(offset, offset);
  };
}

/** How far its class's sum and the second moments exceed the background in its direction, in records. */
export function byExcess(released: Release, { mean, covariance, whitener }: Background): Score {
  const { counts, sums } = released.sent;
  const moments = momentsIn(released);
  const [records, variance] = [counts.reduce((sum, count) => sum + count), traceOf(covariance)];
  const whitened = whitener(1, ridges.moments * variance);
  return (candidate) => {
    const [label, direction, offset] = [
      labelOf(candidate),
      whitened(candidate.features),
      minus(candidate.features, mean),
    ];
    const own = dot(direction, offset) / normOf(offset);
    const inSum =
      dot(direction, minus(sums[label] as Float32Array, mean, counts[label])) / Math.sqrt(variance);
    const excess =
      quadraticForm(moments, direction) / traceOf(moments) - quadraticForm(covariance, direction) / variance;
    return inSum / own + (records * excess) / own ** 2;
  };
}

/** What `records` add to each statistic of a release, with its centers and clipping radii. */
async function partsOf(
  records: readonly ProbeRecord[],
  { probe, multiplier, draws }: Release,
): Promise<Float32Array[]> {
  const parts: Float32Array[] = [];
  const addNoise: Noise['addNoise'] = (values) => {
    const drawn = draws[parts.length]?.values ?? [];
    parts.push(values.slice());
    values.set(drawn);
  };
  await finish(noisySums(records, probe, { multiplier, addNoise }));
  return parts;
}

/** The log-likelihood ratio for an attacker who knows all other records. It reads the second moments, and the class sums that were sent. */
export async function byLikelihood(released: Release, others: readonly ProbeRecord[]): Promise<Score> {
  const { draws, sent, probe } = released;
  const sums = [...draws.keys()]
    .filter((at) => draws[at]?.values.length === probe.width)
    .slice(-probe.classes);
  const read = [...sums.filter((_, label) => sent.counts[label]), draws.length - 1];
  const known = await partsOf(others, released);
  const rests = draws.map(({ values }, at) => minus(values, known[at] ?? []));
  return async (candidate) => {
    const parts = await partsOf([candidate], released);
    return read.reduce((sum, at) => {
      const part = parts[at] as Float32Array;
      return sum + (dot(rests[at] ?? [], part) - dot(part, part) / 2) / Number(draws[at]?.deviation) ** 2;
    }, 0);
  };
}
