/** Linear discriminant analysis from noisy class sums. Only + − × ÷ √ in a fixed order, so all platforms get the same bits. */
import { Cholesky, dot, triangleIn } from '@murmuration/base';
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

/** The direction from a center to a mean, and their squared Mahalanobis distance. */
interface Contrast {
  readonly weights: Float64Array;
  readonly distance: number;
}

function discriminator(
  totals: ClassSums,
  shape: ProbeShape,
  present: readonly Mean[],
): (mean: Mean, center: Mean) => Contrast {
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
    return { weights, distance: dot(weights, difference) - noise };
  };
}

/** A mean that is mostly noise is at most doubled. */
function stretched({ weights, distance }: Contrast, wanted: number): Contrast {
  const factor = Math.sqrt(wanted / Math.max(distance, wanted / 4));
  return { weights: weights.map((value) => factor * value), distance: wanted };
}

/** R162: One discriminant for each class: for a softmax, or with `multiple` for a sigmoid each. */
export function discriminantsOf(totals: ClassSums, shape: ProbeShape): readonly Discriminant[] {
  const { classes, width, multiple, normalized } = shape;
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
  const pairs = means.slice(0, classes).map((mean, group) => {
    const center = multiple ? othersOf(group) : { count: records, values: middle, variance: 0 };
    return { mean, center, contrast: mean && center && against(mean, center) };
  });
  const distances = pairs.flatMap(({ contrast }) => contrast?.distance ?? []);
  const usual = distances.reduce((sum, distance) => sum + distance, 0) / distances.length;
  return pairs.map(({ mean, center, contrast }) => {
    const prior = logOf((mean?.count ?? absentCount) / (center?.count ?? absentCount));
    if (!contrast || !center) return { weights: new Float64Array(width), bias: 0, prior };
    const { weights, distance } =
      normalized && !multiple && usual > 0 ? stretched(contrast, usual) : contrast;
    return { weights, bias: -distance / 2 - dot(weights, center.values), prior };
  });
}
