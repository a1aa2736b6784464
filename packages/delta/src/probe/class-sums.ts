/** What a site sends of its records' features, as one vector. Vectors of several sites add up. */
import { dot, type ProbeSettings, sha256, triangleSize } from '@murmuration/base';

export type ProbeShape = Pick<ProbeSettings, 'classes' | 'width' | 'multiple' | 'radius' | 'normalized'>;

/** Views of the vector. A group is a class; with several labels for a record, a last one has all records. */
export interface ClassSums {
  readonly counts: Float32Array;
  /** Of the noise in each value of a group's sum, and last in each of `moments`. */
  readonly variances: Float32Array;
  readonly sums: readonly Float32Array[];
  /** The within-class scatter matrix, as the rows of its lower triangle. */
  readonly moments: Float32Array;
}

export const groupCount = ({ classes, multiple }: ProbeShape): number => classes + (multiple ? 1 : 0);

export const sumsLength = (shape: ProbeShape): number =>
  groupCount(shape) * (2 + shape.width) + 1 + triangleSize(shape.width);

export function classSumsIn(vector: Float32Array, shape: ProbeShape): ClassSums {
  const [groups, { width }] = [groupCount(shape), shape];
  const sumAt = (group: number): number => 2 * groups + 1 + group * width;
  return {
    counts: vector.subarray(0, groups),
    variances: vector.subarray(groups, sumAt(0)),
    sums: Array.from({ length: groups }, (_, group) => vector.subarray(sumAt(group), sumAt(group + 1))),
    moments: vector.subarray(sumAt(groups)),
  };
}

export const recordCount = ({ counts }: ClassSums, { multiple }: ProbeShape): number =>
  multiple ? (counts.at(-1) as number) : counts.reduce((sum, count) => sum + count, 0);

/** 48 bits of a hash, as two integers that float32 holds exactly. */
export function tagOf(values: ArrayBufferView): Float32Array {
  const digest = sha256(new Uint8Array(values.buffer, values.byteOffset, values.byteLength));
  const view = new DataView(digest.buffer, digest.byteOffset);
  return Float32Array.of(1 + (view.getUint32(0) >>> 8), view.getUint32(4) >>> 8);
}

export const isSameTag = (one: Float32Array, other: Float32Array): boolean =>
  one[0] === other[0] && one[1] === other[1];

/** Limits `values` to a norm of `size` plus twice their noise, and that noise's deviation to `deviationMax`. Returns its variance. */
function limit(values: Float32Array, variance: number, size: number, deviationMax: number): number {
  const kept = Math.max(0, Math.min(variance, deviationMax * deviationMax));
  const [norm, normMax] = [Math.sqrt(dot(values, values)), size + 2 * Math.sqrt(values.length * kept)];
  if (norm > normMax) for (const [at, value] of values.entries()) values[at] = (value * normMax) / norm;
  return kept;
}

/** R161: A copy in which sums and noise are no larger than their counts allow. */
export function boundedSums(given: Float32Array, shape: ProbeShape): Float32Array {
  const vector = given.slice();
  const parts = classSumsIn(vector, shape);
  const { counts, variances, sums, moments } = parts;
  for (const [group, sum] of sums.entries()) {
    counts[group] = Math.max(0, counts[group] as number);
    const size = counts[group] * shape.radius;
    variances[group] = limit(sum, variances[group] as number, size, size / 4);
  }
  const size = recordCount(parts, shape) * shape.radius * shape.radius;
  variances[sums.length] = limit(moments, variances[sums.length] as number, size, size / 4);
  return vector;
}
