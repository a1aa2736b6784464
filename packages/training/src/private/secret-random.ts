/**
 * Randomness that nobody can guess: which units a step draws, and the noise that hides them. Whoever knew it could take
 * the noise away again.
 */
import { randomFillSync } from 'node:crypto';
import { drawUnits, type UnitData } from '@murmuration/datasets';
import type { CoordinateRange } from '@murmuration/delta';

/** 64 KiB at once; two words make one number. */
const words = new Uint32Array(16_384);
let next = words.length;

/** Discards the words that were drawn ahead, so that a test does not begin with those of the test before. */
export function discardDrawnWords(): void {
  next = words.length;
}

/** Makes sure that there are so many words, and gives where they begin. */
function take(count: number): number {
  if (next + count > words.length) {
    randomFillSync(words);
    next = 0;
  }
  next += count;
  return next - count;
}

/** Whole numbers below 2⁵³, uniform. */
const bitsAt = (at: number): number =>
  ((words[at] as number) >>> 5) * 2 ** 26 + ((words[at + 1] as number) >>> 6);

/** A uniform number between 0 and 1, neither of them. */
export const secretUniform = (): number => (bitsAt(take(2)) + 0.5) * 2 ** -53;

/**
 * Adds Gaussian noise to a range by the polar method (Marsaglia and Bray 1964). It is drawn in float64 and so lies denser
 * than the float32 values that it is added to: the last bits of the sum do not tell what it was made of (Mironov 2012).
 */
export function addGaussianNoise(
  values: Float32Array,
  { start, end }: CoordinateRange,
  deviation: number,
): void {
  for (let i = start; i < end;) {
    const at = take(4);
    const x = (bitsAt(at) + 0.5) * 2 ** -52 - 1;
    const y = (bitsAt(at + 2) + 0.5) * 2 ** -52 - 1;
    const square = x * x + y * y;
    if (square >= 1) continue;
    const factor = deviation * Math.sqrt((-2 * Math.log(square)) / square);
    values[i] = (values[i] as number) + factor * x;
    if (i + 1 < end) values[i + 1] = (values[i + 1] as number) + factor * y;
    i += 2;
  }
}

/** All that a private step draws. Tests hand in their own, to give two data sets the same draws. */
export interface PrivateRandomness {
  /** Each unit with this probability. */
  drawLot(units: Pick<UnitData, 'count' | 'marks'>, rate: number): readonly number[];
  /** Uniform numbers for the sample and the dropout masks of one unit of the lot. */
  uniformOf(mark: bigint): () => number;
  addNoise(sum: Float32Array, ranges: readonly CoordinateRange[], deviation: number): void;
  /** The work of a lot with noise, from which a step's padding follows. Absent: with secret noise. */
  noisyRows?(rows: number, deviation: number): number;
}

export const secretRandomness: PrivateRandomness = {
  drawLot: ({ count }, rate) => drawUnits(count, rate, secretUniform),
  uniformOf: () => secretUniform,
  addNoise(sum, ranges, deviation) {
    for (const range of ranges) addGaussianNoise(sum, range, deviation);
  },
};
