/**
 * The bit string of a shard's chunks, in order. A chunk is
 *
 *     full:1  [count]  low:16 [high:16]  indices  (sign:1 level:(bits − 1)) × count
 *
 * `count` is there when `full` is 0, in as many bits as the chunk's largest count less one needs; a count of 0 ends the
 * chunk. Every delta has exactly one encoding for a k: the reader refuses what the writer would write otherwise. So the
 * first and the last level are used in each chunk, or all magnitudes are equal and have the first.
 */
import { type BitWriter, fieldBitsMax } from './bits.ts';
import { chunkLength, type ValueBits } from './defaults.ts';
import { chunkCount, countBits, type DeltaSettings } from './header.ts';
import { writeIndices } from './indices.ts';
import { createQuantizer } from './levels.ts';
import { createSelector, type Selector } from './select.ts';

function writeCount(writer: BitWriter, count: number, countMax: number): void {
  writer.write(count === countMax ? 1 : 0, 1);
  if (count < countMax) writer.write(count, countBits(countMax));
}

/** Made on first use, and kept: each thread has its own. */
let selector: Selector | undefined;
const magnitudes = new Float32Array(chunkLength);
const magnitudeWords = new Int32Array(magnitudes.buffer);
const codes = new Uint8Array(chunkLength);

/** Writes the signs of `count` values, given by their bits, each with its level in `codes`. */
function writeValues(writer: BitWriter, bits: ValueBits, words: Int32Array, count: number): void {
  const perField = fieldBitsMax / bits;
  for (let first = 0; first < count; first += perField) {
    const end = Math.min(first + perField, count);
    let field = 0;
    for (let i = first; i < end; i++)
      field = (field << bits) | (((words[i] as number) >>> 31) << (bits - 1)) | (codes[i] as number);
    writer.write(field, (end - first) * bits);
  }
}

/** Writes chunks; each call returns the number of values sent. `start` is where the chunk lies, for the error. */
export function createChunkWriter(
  writer: BitWriter,
  { k, bits }: DeltaSettings,
): (values: Float32Array, start: number) => number {
  selector ??= createSelector();
  const { select, indices, words } = selector;
  const quantize = createQuantizer(bits, k);
  return (values, start) => {
    const countMax = chunkCount(k, values.length);
    const count = select(values, countMax, start);
    writeCount(writer, count, countMax);
    if (count === 0) return 0;
    for (let i = 0; i < count; i++) magnitudeWords[i] = (words[i] as number) & 0x7fffffff;
    const { low, high } = quantize(magnitudes, count, codes);
    writer.write(low, 16);
    if (bits > 1) writer.write(high, 16);
    writeIndices(writer, indices, count, values.length);
    writeValues(writer, bits, words, count);
    return count;
  };
}
