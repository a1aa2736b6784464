/** Reads and validates what `chunk-writer.ts` wrote. */
import type { BitReader } from './bits.ts';
import { chunkLength, shardLength, type ValueBits } from './defaults.ts';
import { DeltaError } from './errors.ts';
import { chunkCount, countBits, type DeltaSettings, deltaBytesMax } from './header.ts';
import { riceReciprocal } from './indices.ts';
import { riceKernel, riceLayout } from './kernels/rice.ts';
import { levelWeights, type Scales, scaleBitsMax, scaleOf } from './levels.ts';
import type { SparseDelta } from './sparse-delta.ts';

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

type ChunkReader = (reader: BitReader, settings: DeltaSettings, length: number) => SparseDelta;

function createChunkReader(): ChunkReader {
  const { at, end } = riceLayout;
  const { functions, buffer } = riceKernel(end);
  const { reverse, readIndices, readSigns } = functions;
  const reciprocals = new Uint32Array(buffer, at.reciprocals, chunkLength + 1);
  for (let count = 1; count <= chunkLength; count++) reciprocals[count] = riceReciprocal(count);
  const fault = new Int32Array(buffer, at.fault, 2);
  const bytes = new Uint8Array(buffer, at.bytes);
  const indices = new Uint32Array(buffer, at.indices, shardLength);
  const values = new Float32Array(buffer, at.values, shardLength);

  function outOfRange(reader: BitReader, length: number): never {
    const [index, cursor] = fault;
    reader.seek(cursor as number);
    throw new DeltaError(`delta: index ${index} is out of range for its chunk of ${length}`, {
      code: 'index-range',
      index,
      length,
    });
  }

  function load(reader: BitReader, bytesMax: number): void {
    const given = reader.bytes.subarray(0, bytesMax);
    bytes.set(given);
    reverse(given.length);
  }

  return (reader, settings, length) => {
    const { k, bits } = settings;
    let sent = 0;
    for (let start = 0; start < length; start += chunkLength) {
      const size = Math.min(chunkLength, length - start);
      const count = readCount(reader, size === chunkLength ? k : chunkCount(k, size));
      if (count === 0) continue;
      if (sent === 0) load(reader, deltaBytesMax(length, settings));
      const scales = readScales(reader, bits);
      const cursor = readIndices(reader.cursor, count, size - count, start, sent);
      if (cursor < 0) outOfRange(reader, size);
      reader.seek(bits === 1 ? cursor + count : cursor);
      if (bits === 1) readSigns(cursor, count, scales.low << 16, sent);
      else readValues(reader, bits, scales, values, sent, count);
      sent += count;
    }
    return { length, indices: indices.subarray(0, sent), values: values.subarray(0, sent) };
  };
}

let chunkReader: ChunkReader | undefined;

/**
 * Reads the chunks of a shard of `length` values, from a new reader. The result is valid until the next call. Throws
 * `DeltaError`.
 */
export const readChunks: ChunkReader = (reader, settings, length) => {
  chunkReader ??= createChunkReader();
  return chunkReader(reader, settings, length);
};
