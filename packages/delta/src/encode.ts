/** A delta's bytes: the header, the shards' bit strings without gaps, then second moments and running statistics, if any. */
import { BitWriter } from './bits.ts';
import { createChunkWriter } from './chunk-writer.ts';
import { chunkLength, shardLength } from './defaults.ts';
import { DeltaError } from './errors.ts';
import {
  checkSettings,
  type DeltaHeader,
  type DeltaSettings,
  deltaBytesMax,
  headerLengthOf,
  probeVersion,
  writeHeader,
} from './header.ts';
import { writeMoments } from './moments.ts';
import { lengthOfShard, shardCount } from './shards.ts';
import { checkLengths } from './sparse-delta.ts';
import { writeStatistics } from './statistics.ts';

/** A vector that is made chunk by chunk, so that it need not be in memory as a whole. */
export interface VectorSource {
  readonly length: number;
  /** The values from `start` to `end`, at most 4,096; used until the next call only. */
  chunk(start: number, end: number): Float32Array;
}

/** One shard of a delta, as plain data. */
export interface EncodedShard {
  /** The bit string of its chunks; zero bits fill the last byte. */
  readonly bytes: Uint8Array;
  /** The length of the bit string. */
  readonly bits: number;
  /** The number of values sent. */
  readonly count: number;
}

const sourceOf = (vector: Float32Array | VectorSource): VectorSource =>
  vector instanceof Float32Array
    ? { length: vector.length, chunk: (start, end) => vector.subarray(start, end) }
    : vector;

/**
 * Encodes the largest values of one shard, chunk by chunk. A source is read from 0 on; `start` is the shard's first
 * coordinate, for the error. Throws `DeltaError` `not-finite`, `bad-settings`, and `bad-input` above `shardLength` values.
 */
export function encodeShard(
  values: Float32Array | VectorSource,
  settings: DeltaSettings,
  start: number,
): EncodedShard {
  const source = sourceOf(values);
  const { length } = source;
  checkLengths(Math.min(length, shardLength), length, 'encode a shard');
  const writer = new BitWriter(new Uint8Array(deltaBytesMax(length, settings)), 0);
  const writeChunk = createChunkWriter(writer, settings);
  let count = 0;
  for (let at = 0; at < length; at += chunkLength)
    count += writeChunk(source.chunk(at, Math.min(at + chunkLength, length)), start + at);
  const bits = writer.position;
  return { bytes: writer.bytes.slice(0, writer.finish()), bits, count };
}

/**
 * The bytes of a delta of `length` values, from all its shards in order. The author's second moments (≥ 0, in any form
 * that readers know) may follow, at a byte each, and its running statistics or a probe's message. Throws `DeltaError` `zero` when no shard
 * sends a value and there is no message, `bad-settings`, `wrong-header`, and `bad-input` for a wrong number of shards.
 */
export function joinShards(
  shards: readonly EncodedShard[],
  length: number,
  header: DeltaHeader,
  settings: DeltaSettings,
  moments: Float32Array = new Float32Array(),
  statistics: Float32Array = new Float32Array(),
  message: Uint8Array = new Uint8Array(),
): Uint8Array {
  checkSettings(settings);
  if (shards.length !== shardCount(length))
    throw new DeltaError(`delta: expected ${shardCount(length)} shards, got ${shards.length}`, {
      code: 'bad-input',
      expected: shardCount(length),
      got: shards.length,
    });
  const end = headerLengthOf(length) + Math.ceil(shards.reduce((sum, { bits }) => sum + bits, 0) / 8);
  const bytes = new Uint8Array(end + moments.length + statistics.byteLength + message.length);
  writeHeader(bytes, header, settings, length, statistics.length > 0);
  if (message.length > 0) bytes[2] = probeVersion;
  else if (shards.every(({ count }) => count === 0))
    throw new DeltaError(`delta: all ${length} values are zero`, { code: 'zero', parameters: length });
  const writer = new BitWriter(bytes, headerLengthOf(length));
  for (const shard of shards) writer.append(shard.bytes, shard.bits);
  writer.finish();
  bytes.set(writeMoments(moments), end);
  bytes.set(writeStatistics(statistics), end + moments.length);
  bytes.set(message, bytes.length - message.length);
  return bytes;
}

/** `encodeShard` for each shard of a vector, then `joinShards`. */
export function encodeDelta(
  vector: Float32Array | VectorSource,
  header: DeltaHeader,
  settings: DeltaSettings,
  moments?: Float32Array,
  statistics?: Float32Array,
): Uint8Array {
  const source = sourceOf(vector);
  const shards = Array.from({ length: shardCount(source.length) }, (_, shard) => {
    const start = shard * shardLength;
    const part: VectorSource = {
      length: lengthOfShard(source.length, shard),
      chunk: (from, to) => source.chunk(start + from, start + to),
    };
    return encodeShard(part, settings, start);
  });
  return joinShards(shards, source.length, header, settings, moments, statistics);
}
