/** Passes that know nothing of blocks. */
import { digestLength, type NamedBlob, nameChunks } from '@murmuration/base';
import { shardLength } from '../../defaults.ts';
import type { CoordinateRange } from '../vectors/array-loops.ts';
import { runPass, type ShardRunner, type Vector } from './sharded.ts';
import { type Addend, pieceOf, type SparseShards } from './sparse.ts';

interface CopyOptions {
  /** Added on the way. */
  readonly addends?: readonly Addend[];
  /** Leaves out the shards of `from` that are not finite. */
  readonly finiteOnly?: boolean;
}

/** Returns false if it left out a shard. A file may be copied onto itself. */
export const copyVector = (
  runner: ShardRunner,
  from: Vector,
  to: Vector,
  { addends = [], finiteOnly = false }: CopyOptions = {},
): boolean =>
  runPass(runner, 'copy', { to, from }, (shard) => ({
    addends: addends.map(({ values, factor }) => ({ values: pieceOf(values, shard), factor })),
    finiteOnly,
  })).every(Boolean);

/**
 * Makes θ_local what a trainer has made of it, plus whatever moved it since it was `start`. Returns false if some
 * shards of `trained` were not finite, and were left out.
 */
export const mergeTrained = (
  runner: ShardRunner,
  vectors: { readonly local: Vector; readonly trained: Vector; readonly start: Vector },
): boolean => runPass(runner, 'merge', vectors, () => true).every(Boolean);

export const normOfVector = (runner: ShardRunner, from: Vector): number =>
  Math.sqrt(runPass(runner, 'squares', { from }, () => true).reduce((sum, each) => sum + each, 0));

/** The name of a vector of `length` values, from the results of the task `hash`. */
export function nameShards(digests: readonly Uint8Array[], length: number): NamedBlob {
  const chunks = digests.flatMap((shard) =>
    Array.from({ length: shard.length / digestLength }, (_, chunk) =>
      shard.subarray(chunk * digestLength, (chunk + 1) * digestLength),
    ),
  );
  return nameChunks({ size: length * Float32Array.BYTES_PER_ELEMENT, chunks });
}

export const nameOfVector = (runner: ShardRunner, parameters: Vector): NamedBlob =>
  nameShards(
    runPass(runner, 'hash', { parameters }, () => ({})),
    parameters.length,
  );

/** Cuts values into shards, and keeps their order within each. */
export function placeValues(indices: Uint32Array, values: Float32Array): SparseShards {
  const counts: number[] = [];
  for (const index of indices) {
    const shard = Math.floor(index / shardLength);
    counts[shard] = (counts[shard] ?? 0) + 1;
  }
  const shards = Array.from(counts, (count = 0) => ({
    indices: new Uint32Array(count),
    values: new Float32Array(count),
    filled: 0,
  }));
  for (let at = 0; at < indices.length; at++) {
    const index = indices[at] as number;
    const shard = shards[Math.floor(index / shardLength)] as (typeof shards)[number];
    shard.indices[shard.filled] = index % shardLength;
    shard.values[shard.filled++] = values[at] as number;
  }
  return shards.map(({ indices, values }) => ({ indices, values }));
}

/** A vector's values at a few coordinates, in any order. */
export function valuesAt(runner: ShardRunner, from: Vector, indices: Uint32Array): Float32Array {
  if (from instanceof Float32Array) return Float32Array.from(indices, (index) => from[index] as number);
  const wanted = placeValues(indices, new Float32Array(indices.length));
  const picked = runPass(runner, 'pick', { from }, ({ index }) => wanted[index]?.indices);
  const next = picked.map(({ values }) => values.values());
  return Float32Array.from(indices, (index) => next[Math.floor(index / shardLength)]?.next().value ?? 0);
}

/** A copy of a vector's values in a short range. */
export function valuesIn(runner: ShardRunner, from: Vector, { start, end }: CoordinateRange): Float32Array {
  if (from instanceof Float32Array) return from.slice(start, end);
  const indices = new Uint32Array(end - start).map((_, at) => start + at);
  return valuesAt(runner, from, indices);
}

export function assignValues(runner: ShardRunner, to: Vector, values: SparseShards): void {
  runPass(runner, 'assign', { to }, ({ index }) =>
    values[index]?.indices.length ? values[index] : undefined,
  );
}
