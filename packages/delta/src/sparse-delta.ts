import { DeltaError } from './errors.ts';

/** Values at some coordinates. */
export interface SparseVector {
  readonly indices: Uint32Array;
  readonly values: Float32Array;
}

/** A vector of `length` values, zero but at `indices` (strictly rising). */
export interface SparseDelta extends SparseVector {
  readonly length: number;
}

/** vector += factor · these values, each sum rounded once to float32. All other coordinates keep their bits. */
export function addSparse(vector: Float32Array, { indices, values }: SparseVector, factor: number): void {
  for (let j = 0; j < indices.length; j++) {
    const i = indices[j] as number;
    vector[i] = (vector[i] as number) + factor * (values[j] as number);
  }
}

/** Writes these values into a vector. */
export function assign(vector: Float32Array, { indices, values }: SparseVector): void {
  for (let j = 0; j < indices.length; j++) vector[indices[j] as number] = values[j] as number;
}

/** A vector's values at some coordinates. */
export function gather(vector: Float32Array, indices: Uint32Array): SparseVector {
  const values = new Float32Array(indices.length);
  for (let j = 0; j < indices.length; j++) values[j] = vector[indices[j] as number] as number;
  return { indices, values };
}

/** Continues a float64 sum with the squares of some values, in their order. */
export function addSquares(before: number, values: Float32Array): number {
  let sum = before;
  for (let i = 0; i < values.length; i++) sum += (values[i] as number) * (values[i] as number);
  return sum;
}

/** Euclidean norm: √ of the sum of squares in float64, in index order. */
export const deltaNorm = (delta: SparseDelta): number => Math.sqrt(addSquares(0, delta.values));

/** All values, the zeros, too. */
export function denseOf(delta: SparseDelta): Float32Array {
  const dense = new Float32Array(delta.length);
  assign(dense, delta);
  return dense;
}

/** Throws `DeltaError` `bad-input` unless both have as many values. */
export function checkLengths(expected: number, got: number, what: string): void {
  if (expected !== got)
    throw new DeltaError(`${what}: expected ${expected} values, got ${got}`, {
      code: 'bad-input',
      expected,
      got,
    });
}

/** The first place among rising indices whose index is at least `index`. */
export function placeOf(indices: Uint32Array, index: number): number {
  let [low, high] = [0, indices.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((indices[middle] as number) < index) low = middle + 1;
    else high = middle;
  }
  return low;
}
