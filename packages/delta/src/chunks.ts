/**
 * The bit string of a shard's chunks, in order. A chunk is
 *
 *     full:1  [count]  low:16 [high:16]  indices  (sign:1 level:(bits − 1)) × count
 *
 * `count` is there when `full` is 0, in as many bits as the chunk's largest count less one needs; a count of 0 ends the
 * chunk. Every delta has exactly one encoding for a k: the reader refuses what the writer would write otherwise. So the
 * first and the last level are used in each chunk, or all magnitudes are equal and have the first.
 */
import type { BitReader, BitWriter } from './bits.ts';
import { chunkCountMax, chunkLength, type ValueBits } from './defaults.ts';
import { DeltaError } from './errors.ts';
import { chunkCount, countBits, type DeltaSettings } from './header.ts';
import { readIndices, writeIndices } from './indices.ts';
import { createQuantizer, levelWeights, type Scales, scaleBitsMax, scaleOf } from './levels.ts';
import type { RoomySparse } from './roomy-sparse.ts';
import { createSelector } from './select.ts';

function writeCount(writer: BitWriter, count: number, countMax: number): void {
  writer.write(count === countMax ? 1 : 0, 1);
  if (count < countMax) writer.write(count, countBits(countMax));
}

/** Writes chunks, in scratch space of its own. */
export function createChunkWriter(
  writer: BitWriter,
  { k, bits }: DeltaSettings,
): (values: Float32Array, start: number) => number {
  const selector = createSelector();
  const quantizer = createQuantizer(bits, chunkCountMax);
  const magnitudes = new Float32Array(chunkCountMax);
  const codes = new Uint8Array(chunkCountMax);
  return (values, start) => {
    const words = new Int32Array(values.buffer, values.byteOffset, values.length);
    const { indices } = selector;
    const countMax = chunkCount(k, values.length);
    const count = selector.select(words, countMax, start);
    writeCount(writer, count, countMax);
    if (count === 0) return 0;
    for (let i = 0; i < count; i++) magnitudes[i] = Math.abs(values[indices[i] as number] as number);
    const { low, high } = quantizer.quantize(magnitudes, count, codes);
    writer.write(low, 16);
    if (bits > 1) writer.write(high, 16);
    writeIndices(writer, indices, count, values.length);
    for (let i = 0; i < count; i++) {
      const sign = (words[indices[i] as number] as number) >>> 31;
      writer.write((sign << (bits - 1)) | (codes[i] as number), bits);
    }
    return count;
  };
}

function readCount(reader: BitReader, countMax: number): number {
  if (reader.read(1) === 1) return countMax;
  const count = reader.read(countBits(countMax));
  if (count >= countMax)
    throw new DeltaError(`delta: expected fewer than ${countMax} values in a chunk, got ${count}`, {
      code: 'not-canonical',
      count,
    });
  return count;
}

function readScales(reader: BitReader, bits: ValueBits): Scales {
  const low = reader.read(16);
  const high = bits > 1 ? reader.read(16) : low;
  if (low === 0 || low > scaleBitsMax || high > scaleBitsMax || high < low)
    throw new DeltaError(
      `delta: expected rising, positive, finite scales, got bits 0x${low.toString(16)}, 0x${high.toString(16)}`,
      { code: 'bad-scale', low, high },
    );
  return { low, high };
}

/** Reads `count` values into `values` from `at` on. */
function readValues(
  reader: BitReader,
  bits: ValueBits,
  scales: Scales,
  values: Float32Array,
  at: number,
  count: number,
): void {
  const weights = levelWeights[bits];
  const low = scaleOf(scales.low);
  const span = scaleOf(scales.high) - low;
  const levelMask = (1 << (bits - 1)) - 1;
  let lowest = levelMask;
  let highest = 0;
  for (let i = at; i < at + count; i++) {
    const word = reader.read(bits);
    const level = word & levelMask;
    if (level < lowest) lowest = level;
    if (level > highest) highest = level;
    const magnitude = low + span * (weights[level] as number);
    // Signs are random: a branch would be mispredicted half of the time.
    values[i] = magnitude * (1 - 2 * (word >>> (bits - 1)));
  }
  if (lowest !== 0 || highest !== (span === 0 ? 0 : levelMask))
    throw new DeltaError(
      `delta: expected levels 0 to ${span === 0 ? 0 : levelMask} in a chunk, got ${lowest} to ${highest}`,
      { code: 'not-canonical', count, lowest, highest },
    );
}

/** Reads the chunks of `length` values into `sparse`; returns the number of sent values. */
export function readChunks(
  reader: BitReader,
  { k, bits }: DeltaSettings,
  length: number,
  { indices, values }: RoomySparse,
): number {
  let sent = 0;
  for (let start = 0; start < length; start += chunkLength) {
    const size = Math.min(chunkLength, length - start);
    const count = readCount(reader, chunkCount(k, size));
    if (count === 0) continue;
    const scales = readScales(reader, bits);
    readIndices(reader, indices, sent, count, size, start);
    readValues(reader, bits, scales, values, sent, count);
    sent += count;
  }
  return sent;
}
