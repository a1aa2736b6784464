/**
 * Which k of n positions a chunk sends, as Rice codes of the gaps between them. The Rice parameter follows from how
 * many positions and indices are left, so that nothing about it is on the wire: 1.3 % above log₂ C(4096, 64) for
 * random positions, at most 3.1 % for any k from 4 to 1,024 (measured), and 8 % for the worst positions there are.
 * `kernels/rice.ts` reads them.
 */
import { type BitWriter, fieldBitsMax, fieldOf } from './bits.ts';
import { chunkLength } from './defaults.ts';

/**
 * The best Rice parameter when `count` gaps share `free` unsent positions. With r = free / (free + count) the
 * probability that a position is unsent, one more bit pays while r^(2^b) ≥ (√5 − 1) / 2 (Kiely 2004), here with
 * −ln r ≈ count / (free + count / 2) and −ln 0.618 ≈ 13 / 27: integers only.
 */
export const riceParameter = (free: number, count: number): number =>
  32 - Math.clz32(Math.trunc(((2 * free + count) * 13) / (54 * count)));

/** 13 / 54 count in units of 2⁻³², rounded up: within a chunk, its product gives the quotient above exactly. */
export const riceReciprocal = (count: number): number => Math.ceil((13 * 2 ** 32) / (54 * count));

/** A gap has one field, and one more for each 8 ones of a long quotient. */
const fields = new Int32Array(chunkLength);

/** Writes `count` rising positions below `length`. */
export function writeIndices(writer: BitWriter, indices: Int32Array, count: number, length: number): void {
  let free = length - count;
  let next = 0;
  let made = 0;
  for (let i = 0; i < count && free > 0; i++) {
    const index = indices[i] as number;
    const gap = index - next;
    const parameter = riceParameter(free, count - i);
    let ones = gap >> parameter;
    // The zero after the ones is left out for the largest quotient that is possible.
    const rest = parameter + (ones < free >> parameter ? 1 : 0);
    for (; ones + rest > fieldBitsMax; ones -= 8) fields[made++] = fieldOf(0xff, 8);
    fields[made++] = fieldOf((((1 << ones) - 1) << rest) | (gap & ((1 << parameter) - 1)), ones + rest);
    free -= gap;
    next = index + 1;
  }
  writer.writeFields(fields, made);
}

/** An upper bound of the bits that `writeIndices` needs for up to `count` of `length` positions, whatever they are. */
export function indexBitsMax(count: number, length: number): number {
  if (length === 1) return 0;
  const free = length - count;
  const parameter = riceParameter(free, count);
  // In a dense chunk, fewer positions can take more bits.
  if (parameter === 0) return length + (length >>> 3) + 1;
  return count * (parameter + 1) + (free >>> parameter) + (count >>> 3) + 1;
}
