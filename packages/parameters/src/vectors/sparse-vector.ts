import { placeOf, type SparseDelta } from '@murmuration/delta';
import type { CoordinateRange } from './array-loops.ts';

/** Values at some coordinates; indices rise. */
export interface SparseVector {
  readonly indices: Uint32Array;
  readonly values: Float32Array;
}

/** vector += factor · these values. */
export function add(vector: Float32Array, { indices, values }: SparseVector, factor: number): void {
  for (let j = 0; j < indices.length; j++) {
    const i = indices[j] as number;
    vector[i] = (vector[i] as number) + factor * (values[j] as number);
  }
}

/** A vector's values at some coordinates. */
export function gather(vector: Float32Array, indices: Uint32Array): SparseVector {
  const values = new Float32Array(indices.length);
  for (let j = 0; j < indices.length; j++) values[j] = vector[indices[j] as number] as number;
  return { indices, values };
}

/** A delta's values in a range, with indices from the range's start; the delta itself where that is all of it. */
export function sliceOf(delta: SparseDelta, { start, end }: CoordinateRange): SparseDelta {
  const { length, indices, values } = delta;
  if (end - start === length) return delta;
  const [from, to] = [placeOf(indices, start), placeOf(indices, end)];
  return {
    length: end - start,
    indices: indices.subarray(from, to).map((index) => index - start),
    values: values.subarray(from, to),
  };
}
