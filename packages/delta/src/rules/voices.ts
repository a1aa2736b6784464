/**
 * Who speaks in a block, and how near they are to each other. At first each delta is a voice. What goes before a rule
 * mixes voices to fewer or to milder ones; a rule then says how much each of them counts. All of it needs only the inner
 * products of the deltas, so that no vector is made but the last one, by the mean.
 */
import { addScaled, dot } from '@murmuration/base';

export interface Voices {
  /** What each weighs. */
  readonly weights: readonly number[];
  /** How much of each delta is in each voice; the shares of a voice add up to 1. */
  readonly shares: readonly Float64Array[];
  /** Inner products of the voices. */
  readonly products: readonly Float64Array[];
  /** The share of all weight, below one half, that may lie. */
  readonly liars: number;
  /** What chance may depend on: the block that the deltas go on from. */
  readonly parent: string;
}

/** What voices go through before the rule. */
export type Prepare = (voices: Voices) => Voices;

/** How much each voice counts, from 0 on; only the proportions matter. */
export type VoiceRule = (voices: Voices) => ArrayLike<number>;

export const sumOf = (values: readonly number[]): number => values.reduce((sum, value) => sum + value, 0);

/** Squared distance of two voices. */
export function distanceOf({ products }: Pick<Voices, 'products'>, a: number, b: number): number {
  const of = (row: number, column: number): number => (products[row] as Float64Array)[column] as number;
  return Math.max(0, of(a, a) + of(b, b) - 2 * of(a, b));
}

/** Distances of all voices to their mean, in which each counts by its factor. */
export function distancesToMean({ products }: Voices, factors: readonly number[]): number[] {
  const sum = sumOf(factors);
  const toMean = products.map((row) => dot(factors, row) / sum);
  const meanSquare = dot(factors, toMean) / sum;
  return products.map((row, index) =>
    Math.sqrt(Math.max(0, (row[index] as number) - 2 * (toMean[index] as number) + meanSquare)),
  );
}

/** New voices, each a mean of old ones by a row of factors that add up to 1. */
export function mix(voices: Voices, rows: readonly ArrayLike<number>[], weights: readonly number[]): Voices {
  const columns = (matrix: readonly Float64Array[], row: ArrayLike<number>): Float64Array => {
    const sums = new Float64Array(matrix[0]?.length ?? 0);
    for (const [at, values] of matrix.entries()) addScaled(sums, values, row[at] as number);
    return sums;
  };
  const halfway = rows.map((row) => columns(voices.products, row));
  return {
    ...voices,
    weights,
    shares: rows.map((row) => columns(voices.shares, row)),
    products: halfway.map((half) => Float64Array.from(rows, (row) => dot(row, half))),
  };
}

/** Numbers of voices from the smallest value on; of equal ones the first comes first. */
export const byValue = (values: readonly number[]): number[] =>
  values.map((_, index) => index).sort((a, b) => (values[a] as number) - (values[b] as number) || a - b);

/** Of voices in an order so much weight: of the last one only what is missing. */
export function takeWeight(
  order: readonly number[],
  weights: readonly number[],
  wanted: number,
): Float64Array {
  const taken = new Float64Array(weights.length);
  let left = wanted;
  for (const index of order) {
    if (left <= 0) break;
    const part = Math.min(left, weights[index] as number);
    taken[index] = part;
    left -= part;
  }
  return taken;
}

/** The smallest value that so much weight is not above. */
export function quantileOf(values: readonly number[], weights: readonly number[], wanted: number): number {
  let sum = 0;
  let value = 0;
  for (const index of byValue(values)) {
    if (sum >= wanted) break;
    value = values[index] as number;
    sum += weights[index] as number;
  }
  return value;
}
