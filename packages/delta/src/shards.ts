/** A vector is encoded, decoded and aggregated shard by shard, so that nothing holds a second copy of it. */
import { shardLength } from './defaults.ts';

/** The number of shards of a vector of `length` values; the last one may be shorter. */
export const shardCount = (length: number): number => Math.ceil(length / shardLength);

/** The number of values in one shard of a vector of `length` values. */
export const lengthOfShard = (length: number, shard: number): number =>
  Math.min(shardLength, length - shard * shardLength);
