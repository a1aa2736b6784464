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
