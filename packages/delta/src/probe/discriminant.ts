/** Linear discriminant analysis from noisy class sums. Only + − × ÷ √ in a fixed order, so all platforms get the same bits. */
import { Cholesky, dot, triangleIn } from '@murmuration/base/internal';
import { type ClassSums, type ProbeShape, recordCount } from './class-sums.ts';

/** The logit of a class is (`weights` · features + `bias`) ÷ temperature + `prior`. */
export interface Discriminant {
  readonly weights: Float64Array;
  readonly bias: number;
  readonly prior: number;
}

/** A group's mean, and the variance of the noise in each of its values. */
interface Mean {
  readonly count: number;
  readonly values: Float64Array;
  readonly variance: number;
}

/** A class that no site has counts as so many records at the center of the others. */
const absentCount = 0.5;
/** The ridge: a share of the mean eigenvalue, and a multiple of √(width · variance), of which the noise's spectral norm is 2. */
const ridge = { shrinkage: 0.1, noise: 2.5, least: 1e-9 } as const;
const logRoots = 24;

/** ln x ≈ n · (ⁿ√x − 1), since `Math.log` may differ between platforms. */
function logOf(x: number): number {
  let [root, n] = [x, 1];
  for (let done = 0; done < logRoots; done++) [root, n] = [Math.sqrt(root), 2 * n];
  return n * (root - 1);
}

const meanOf = (count: number, sum: ArrayLike<number>, variance: number): Mean | undefined =>
  count > absentCount
    ? {
        count,
        values: Float64Array.from(sum, (value) => value / count),
        variance: Math.max(0, variance) / (count * count),
      }
    : undefined;

/** Returns the discriminant of a mean against a center: the log of their density ratio, without the prior. */
function discriminator(
  totals: ClassSums,
  shape: ProbeShape,
  present: readonly Mean[],
): (mean: Mean, center: Mean) => Omit<Discriminant, 'prior'> {
  const { width, radius } = shape;
  const records = Math.max(1, recordCount(totals, shape));
  const scatter = triangleIn(Float64Array.from(totals.moments), width);
  const eigenvalue = Math.max(0, scatter.reduce((sum, row) => sum + (row.at(-1) as number), 0) / width);
  const meanNoise = present.reduce((sum, { count, variance }) => sum + count * variance, 0);
  const added =
    ridge.shrinkage * eigenvalue +
    ridge.noise * Math.sqrt(width * Math.max(0, totals.variances.at(-1) as number)) +
    (width * meanNoise) / Math.max(1, present.length) +
    ridge.least * records * radius * radius;
  for (const row of scatter) (row[row.length - 1] as number) += added;
  const solver = new Cholesky(scatter);
  return (mean, center) => {
    const difference = mean.values.map((value, at) => value - (center.values[at] as number));
    const weights = solver.solve(difference).map((value) => records * value);
    // Noise lengthens a mean.
    const noise = ((mean.variance - center.variance) * width * records) / (added + eigenvalue);
    return { weights, bias: (noise - dot(weights, difference)) / 2 - dot(weights, center.values) };
  };
}

/** R162: One discriminant for each class: for a softmax, or with `multiple` for a sigmoid each. */
export function discriminantsOf(totals: ClassSums, shape: ProbeShape): readonly Discriminant[] {
  const { classes, width, multiple } = shape;
  const { counts, variances, sums } = totals;
  const means = sums.map((sum, group) => meanOf(counts[group] as number, sum, variances[group] as number));
  const present = means.filter((mean) => mean !== undefined);
  const against = discriminator(totals, shape, present);
  const records = Math.max(1, recordCount(totals, shape));
  const middle = Float64Array.from(
    { length: width },
    (_, at) => present.reduce((sum, { values }) => sum + (values[at] as number), 0) / present.length,
  );
  function othersOf(group: number): Mean | undefined {
    const rest = Float64Array.from(
      sums[classes] as Float32Array,
      (value, at) => value - (sums[group]?.[at] as number),
    );
    const variance = (variances[classes] as number) + (variances[group] as number);
    return meanOf(records - (counts[group] as number), rest, variance);
  }
  return means.slice(0, classes).map((mean, group) => {
    const center = multiple ? othersOf(group) : { count: records, values: middle, variance: 0 };
    const prior = logOf((mean?.count ?? absentCount) / (center?.count ?? absentCount));
    return {
      ...(mean && center ? against(mean, center) : { weights: new Float64Array(width), bias: 0 }),
      prior,
    };
  });
}
