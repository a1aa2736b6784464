/**
 * Which k of n positions a chunk sends, as Rice codes of the gaps between them. The Rice parameter follows from how
 * many positions and indices are left, so that nothing about it is on the wire: 1.3 % above log₂ C(4096, 64) for
 * random positions, at most 3.1 % for any k from 4 to 1,024 (measured), and 8 % for the worst positions there are.
 */
import type { BitReader, BitWriter } from './bits.ts';
import { DeltaError } from './errors.ts';

/**
 * The best Rice parameter when `count` gaps share `free` unsent positions. With r = free / (free + count) the
 * probability that a position is unsent, one more bit pays while r^(2^b) ≥ (√5 − 1) / 2 (Kiely 2004), here with
 * −ln r ≈ count / (free + count / 2) and −ln 0.618 ≈ 13 / 27: integers only.
 */
const riceParameter = (free: number, count: number): number =>
  32 - Math.clz32(Math.trunc(((2 * free + count) * 13) / (54 * count)));

/** Writes `count` rising positions below `length`. */
export function writeIndices(writer: BitWriter, indices: Int32Array, count: number, length: number): void {
  let free = length - count;
  let next = 0;
  for (let i = 0; i < count && free > 0; i++) {
    const index = indices[i] as number;
    const gap = index - next;
    const parameter = riceParameter(free, count - i);
    writer.writeUnary(gap >>> parameter, free >>> parameter);
    writer.write(gap & ((1 << parameter) - 1), parameter);
    free -= gap;
    next = index + 1;
  }
}

/** Reads `count` rising positions below `length` into `indices` from `at` on, `base` added to each. */
export function readIndices(
  reader: BitReader,
  indices: Uint32Array,
  at: number,
  count: number,
  length: number,
  base: number,
): void {
  let free = length - count;
  let next = base;
  for (let i = 0; i < count; i++) {
    if (free > 0) {
      const parameter = riceParameter(free, count - i);
      const quotient = reader.readUnary(free >>> parameter);
      const gap = (quotient << parameter) | reader.read(parameter);
      if (gap > free)
        throw new DeltaError(`delta: index ${next + gap} is out of range for its chunk of ${length}`, {
          code: 'index-range',
          index: next + gap,
          length,
        });
      free -= gap;
      next += gap;
    }
    indices[at + i] = next++;
  }
}

/** An upper bound of the bits that `writeIndices` needs for up to `count` of `length` positions, whatever they are. */
export function indexBitsMax(count: number, length: number): number {
  const free = length - count;
  if (free === 0) return 0;
  const parameter = riceParameter(free, count);
  return count * (parameter + 1) + (free >>> parameter) + (count >>> 3) + 1;
}
