/**
 * Second moments in few numbers, as in Adafactor (Shazeer & Stern 2018): of a matrix the means of its rows and of its
 * columns, whose products over the mean of all are the matrix of rank one that has the same means. Vectors stay whole.
 */
import { createLayout, type ParameterLayout, type RunConfig } from '@murmuration/base';
import type { ParameterDeclaration } from '@murmuration/graph';
import { momentSlots } from './ranges.ts';

/** A tensor in an optimizer's vector of second moments; a vector has one column. */
export interface MomentTensor {
  readonly at: number;
  readonly rows: number;
  readonly columns: number;
}

/** What an optimizer has second moments of. SGD has none. */
export function momentTensors(
  declarations: readonly ParameterDeclaration[],
  layout: ParameterLayout,
  optimizer: RunConfig['inner']['optimizer']['kind'],
): MomentTensor[] {
  let next = 0;
  return momentSlots(declarations, layout, optimizer).map(({ shape, length }) => {
    const at = next;
    next += length;
    const rows = shape.length > 1 ? (shape[0] as number) : length;
    return { at, rows, columns: length / rows };
  });
}

/** Numbers that say second moments. */
export const factorCount = (tensors: readonly MomentTensor[]): number =>
  tensors.reduce((sum, { rows, columns }) => sum + rows + (columns > 1 ? columns : 0), 0);

/** The same for parameters that lie nowhere yet. */
export const momentCount = (
  declarations: readonly ParameterDeclaration[],
  optimizer: RunConfig['inner']['optimizer']['kind'],
): number => factorCount(momentTensors(declarations, createLayout(declarations), optimizer));

/** Means of rows and columns, times `scale`. */
export function factorMoments(
  moments: Float32Array,
  tensors: readonly MomentTensor[],
  scale: number,
): Float32Array {
  const factors = new Float32Array(factorCount(tensors));
  let next = 0;
  for (const { at, rows, columns } of tensors) {
    const ofRows = factors.subarray(next, next + rows);
    const ofColumns = factors.subarray(next + rows, next + rows + (columns > 1 ? columns : 0));
    next += ofRows.length + ofColumns.length;
    for (let row = 0; row < rows; row++) {
      let sum = 0;
      for (let column = 0; column < columns; column++) {
        const value = scale * (moments[at + row * columns + column] as number);
        sum += value;
        if (columns > 1) ofColumns[column] = (ofColumns[column] as number) + value / rows;
      }
      ofRows[row] = sum / columns;
    }
  }
  return factors;
}

/** Fills second moments with what factors make of them, times `scale`. */
export function multiplyFactors(
  factors: Float32Array,
  tensors: readonly MomentTensor[],
  scale: number,
  moments: Float32Array,
): void {
  let next = 0;
  for (const { at, rows, columns } of tensors) {
    const ofRows = factors.subarray(next, next + rows);
    next += rows;
    if (columns === 1) {
      for (let row = 0; row < rows; row++) moments[at + row] = scale * (ofRows[row] as number);
      continue;
    }
    const ofColumns = factors.subarray(next, next + columns);
    next += columns;
    const mean = ofRows.reduce((sum, value) => sum + value, 0) / rows;
    for (let row = 0; row < rows; row++) {
      const share = mean > 0 ? (scale * (ofRows[row] as number)) / mean : 0;
      for (let column = 0; column < columns; column++)
        moments[at + row * columns + column] = share * (ofColumns[column] as number);
    }
  }
}

/** Σ of all second moments as their factors say it; rows and columns may disagree, then the larger. */
export function sumOfFactors(factors: Float32Array, tensors: readonly MomentTensor[]): number {
  const sumOf = (from: number, count: number): number =>
    factors.subarray(from, from + count).reduce((sum, value) => sum + value, 0);
  let [next, total] = [0, 0];
  for (const { rows, columns } of tensors) {
    const byRows = sumOf(next, rows) * columns;
    next += rows;
    const byColumns = columns > 1 ? sumOf(next, columns) * rows : 0;
    next += columns > 1 ? columns : 0;
    total += Math.max(byRows, byColumns);
  }
  return total;
}
