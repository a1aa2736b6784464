/** Reads a delta in two steps: one pass validates it and locates its shards, then any shard is decoded alone. */
import { assert } from '@murmuration/base';
import { BitReader } from './bits.ts';
import { readChunks } from './chunk-reader.ts';
import { shardLength } from './defaults.ts';
import { DeltaError } from './errors.ts';
import {
  type DeltaHeader,
  type DeltaLimits,
  type DeltaSettings,
  headerLengthOf,
  readHeader,
} from './header.ts';
import { readMoments } from './moments.ts';
import { type ProbeMessage, readMessage } from './probe/message.ts';
import { createRoomy, type SparseScratch } from './roomy-sparse.ts';
import { lengthOfShard, shardCount } from './shards.ts';
import { addSquares, type SparseDelta } from './sparse-delta.ts';
import { readStatistics } from './statistics.ts';

/** What a delta contains beside its values. */
interface DeltaFields {
  readonly header: DeltaHeader;
  readonly settings: DeltaSettings;
  /** The author's second moments, an eighth off at most; empty when it sent none. */
  readonly moments: Float32Array;
  /** The author's running statistics; empty when it sent none. */
  readonly statistics: Float32Array;
  /** Only in a run with a probe. */
  readonly probe?: ProbeMessage;
}

/** A delta with all its values decoded. */
export interface DecodedDelta extends DeltaFields {
  readonly delta: SparseDelta;
}

/** A valid delta whose values are still encoded, as plain data. */
export interface IndexedDelta extends DeltaFields {
  /** The number of parameters. */
  readonly length: number;
  /** The whole delta, not a copy. */
  readonly bytes: Uint8Array;
  /** The first bit of each shard in `bytes`. */
  readonly offsets: Float64Array;
  /** The number of values sent. */
  readonly count: number;
  /** `deltaNorm` of the decoded delta, bit for bit; 1 if it only carries a probe's message. */
  readonly norm: number;
}

/** A contribution's norm must be positive, so a delta without values has 1. */
export const announcedNorm = (norm: number): number => norm || 1;

/**
 * Validates bytes that may come from anyone, in the memory of one shard. Throws `DeltaError`, with any code but
 * `bad-input`.
 */
export function indexDelta(bytes: Uint8Array, limits: DeltaLimits): IndexedDelta {
  const { header, settings, statistics: layers, probe } = readHeader(bytes, limits);
  const length = limits.parameters;
  const statistics = readStatistics(bytes.subarray(headerLengthOf(length)), layers);
  const { message, size = 0 } = probe ? readMessage(bytes.subarray(headerLengthOf(length)), probe) : {};
  const body = bytes.subarray(0, bytes.length - statistics.byteLength - size);
  let reader = new BitReader(body, 8 * headerLengthOf(length));
  const offsets = new Float64Array(shardCount(length));
  let count = 0;
  let squares = 0;
  for (let shard = 0; shard < offsets.length; shard++) {
    offsets[shard] = reader.position;
    reader = new BitReader(body, reader.position);
    const { values } = readChunks(reader, settings, lengthOfShard(length, shard));
    squares = addSquares(squares, values);
    count += values.length;
  }
  const rest = body.subarray(reader.finish());
  if (rest.length > 0 && rest.length !== limits.moments)
    throw new DeltaError(
      `delta: expected ${limits.moments ? `0 or ${limits.moments}` : 'no'} bytes after the last chunk, got ${rest.length}`,
      { code: 'trailing', expected: limits.moments ?? 0, length: rest.length },
    );
  if (count === 0 && !message)
    throw new DeltaError('delta: expected at least one value, got none', { code: 'zero' });
  return {
    header,
    settings,
    length,
    bytes,
    offsets,
    count,
    norm: announcedNorm(Math.sqrt(squares)),
    moments: readMoments(rest),
    statistics,
    ...(message && { probe: message }),
  };
}

type ShardSource = Pick<IndexedDelta, 'settings' | 'length' | 'bytes' | 'offsets'>;

/** Valid until the next call. */
function readShard({ settings, length, bytes, offsets }: ShardSource, shard: number): SparseDelta {
  const offset = offsets[shard];
  assert(offset !== undefined, 'a shard of the delta');
  return readChunks(new BitReader(bytes, offset), settings, lengthOfShard(length, shard));
}

/** The values of one shard, with that shard's length and indices from its start; in `scratch`, if given. */
export function decodeShard(delta: ShardSource, shard: number, scratch?: SparseScratch): SparseDelta {
  const { length, indices, values } = readShard(delta, shard);
  const copy = (scratch?.take ?? createRoomy)(length, indices.length);
  copy.indices.set(indices);
  copy.values.set(values);
  return copy;
}

/**
 * `indexDelta`, then all shards as one sparse vector, at 8 bytes per sent value. Its indices have 32 bits, so longer
 * vectors are decoded by shard only.
 */
export function decodeDelta(bytes: Uint8Array, limits: DeltaLimits): DecodedDelta {
  assert(limits.parameters <= 2 ** 32, 'at most 2³² parameters in one sparse vector');
  const indexed = indexDelta(bytes, limits);
  const { header, settings, length, count, moments, statistics, probe } = indexed;
  const delta = createRoomy(length, count);
  let at = 0;
  for (let shard = 0; shard < shardCount(length); shard++) {
    const { indices, values } = readShard(indexed, shard);
    delta.values.set(values, at);
    for (let i = 0; i < indices.length; i++)
      delta.indices[at++] = shard * shardLength + (indices[i] as number);
  }
  return { header, settings, delta, moments, statistics, ...(probe && { probe }) };
}
