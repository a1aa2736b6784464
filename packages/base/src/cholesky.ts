/** Symmetric matrices as the rows of their lower triangle. Only + − × ÷ √ in a fixed order, so all platforms get the same bits. */

/** A row is dependent if those before it leave less than this share of its sum of squares. */
const pivotShareMin = 1e-10;

export type Triangle = readonly Float64Array[];

export const triangleSize = (size: number): number => (size * (size + 1)) / 2;

export const triangleIn = (packed: Float64Array, size: number): Triangle =>
  Array.from({ length: size }, (_, row) => packed.subarray(triangleSize(row), triangleSize(row + 1)));

export function dot(left: ArrayLike<number>, right: ArrayLike<number>, length: number = left.length): number {
  let sum = 0;
  for (let at = 0; at < length; at++) sum += (left[at] as number) * (right[at] as number);
  return sum;
}

export function addScaled(target: Float64Array | Float32Array, x: ArrayLike<number>, factor: number): void {
  if (factor === 0) return;
  for (let at = 0; at < target.length; at++) (target[at] as number) += factor * (x[at] as number);
}

export function addOuter(matrix: Triangle, x: Float64Array, weight: number): void {
  for (const row of matrix) addScaled(row, x, weight * (x[row.length - 1] as number));
}

/** xᵀ A x. */
export const quadraticForm = (matrix: Triangle, x: ArrayLike<number>): number =>
  dot(
    x,
    matrix.map((row, at) => dot(row, x, at) + dot(row, x)),
  );

/** A row that depends on those before it is left out, as in R's `lm`: its part of every solution is 0. */
export class Cholesky {
  readonly #factor: Float64Array[] = [];
  readonly dependent: number[] = [];

  constructor(matrix: Triangle) {
    for (const [at, given] of matrix.entries()) {
      const row = this.#forward(given);
      const pivot = (given[at] as number) - dot(row, row, at);
      const isIndependent = pivot > pivotShareMin * Math.abs(given[at] as number);
      row[at] = isIndependent ? Math.sqrt(pivot) : Number.POSITIVE_INFINITY;
      if (!isIndependent) this.dependent.push(at);
      this.#factor.push(row);
    }
  }

  #forward(given: Float64Array): Float64Array {
    const x = given.slice();
    for (const [at, row] of this.#factor.entries())
      x[at] = ((x[at] as number) - dot(row, x, at)) / (row[at] as number);
    return x;
  }

  solve(given: Float64Array): Float64Array {
    const x = this.#forward(given);
    for (const row of this.#factor.toReversed()) {
      const at = row.length - 1;
      (x[at] as number) /= row[at] as number;
      for (let before = 0; before < at; before++)
        (x[before] as number) -= (row[before] as number) * (x[at] as number);
    }
    return x;
  }
}
