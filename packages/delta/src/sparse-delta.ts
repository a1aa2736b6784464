import { DeltaError } from './errors.ts';

/** A vector of `length` values, zero but at `indices` (strictly rising). */
export interface SparseDelta {
  readonly length: number;
  readonly indices: Uint32Array;
  readonly values: Float32Array;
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
export function denseOf({ length, indices, values }: SparseDelta): Float32Array {
  const dense = new Float32Array(length);
  for (let i = 0; i < indices.length; i++) dense[indices[i] as number] = values[i] as number;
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

/**
 * `out ← vector − factor · delta`, each sent value rounded once to float32; values that were not sent keep their bits.
 * `out` may be `vector` itself. With u and factor 1 this is the residual e.
 */
export function subtractDelta(
  vector: Float32Array,
  delta: SparseDelta,
  factor: number,
  out: Float32Array,
): void {
  checkLengths(delta.length, vector.length, 'subtract');
  checkLengths(delta.length, out.length, 'subtract');
  if (out !== vector) out.set(vector);
  const { indices, values } = delta;
  for (let i = 0; i < indices.length; i++) {
    const index = indices[i] as number;
    out[index] = (vector[index] as number) - factor * (values[i] as number);
  }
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
