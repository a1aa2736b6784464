/**
 * Vectors of any length, in memory or in a file, and passes over them shard by shard. No shard depends on another, so
 * a pass gives the same bits on any number of threads.
 */
import { sha256 } from '@murmuration/base';
import { shardLength } from '../../defaults.ts';
import { shardCount } from '../../shards.ts';
import { type CoordinateRange, type CopyValues, portableCopy } from '../vectors/array-loops.ts';
import { decodedPieces } from './sparse.ts';
import { type TaskInput, type TaskName, type TaskOutput, type TaskVectors, tasks } from './tasks.ts';

/** Little-endian float32 values in an open file. Threads of one process share file descriptors. */
export interface FileVector {
  readonly descriptor: number;
  /** For error messages. */
  readonly path: string;
  readonly length: number;
}

export type Vector = Float32Array | FileVector;

export interface Shard extends CoordinateRange {
  readonly index: number;
}

/** What a thread needs to run tasks. */
export interface ShardPlatform {
  /** SHA-256. */
  hash(bytes: Uint8Array): Uint8Array;
  /** In place of `TypedArray.set`, which copies shared memory word by word, at half the speed. */
  readonly copy?: CopyValues;
  read(vector: FileVector, start: number, into: Float32Array): void;
  write(vector: FileVector, start: number, values: Float32Array): void;
}

/** One task on one shard, as plain data. Vectors in memory are the shard's views. */
export interface ShardJob {
  readonly task: TaskName;
  readonly shard: CoordinateRange;
  readonly vectors: Readonly<Record<string, Vector | undefined>>;
  readonly input: unknown;
}

/** Runs jobs in any order, and returns their results in the order of the jobs. */
export type ShardRunner = (jobs: Iterable<ShardJob>) => unknown[];

export const shardAt = (index: number, length: number): Shard => ({
  index,
  start: index * shardLength,
  end: Math.min(length, (index + 1) * shardLength),
});

/** Returns a function that runs jobs in the calling thread, with a few shards of scratch space. */
export function createJobRunner(platform: ShardPlatform): (job: ShardJob) => unknown {
  const scratch: Float32Array[] = [];
  return ({ task, shard: { start, end }, vectors, input }) => {
    decodedPieces.clear();
    let used = 0;
    const allocate = (): Float32Array => {
      if ((scratch[used]?.length ?? 0) < end - start) scratch[used] = new Float32Array(end - start);
      return (scratch[used++] as Float32Array).subarray(0, end - start);
    };
    const { run, writes, overwrites } = tasks[task];
    const views: Record<string, Float32Array> = {};
    for (const [name, vector] of Object.entries(vectors))
      if (vector instanceof Float32Array) views[name] = vector;
      else if (vector) {
        views[name] = allocate();
        if (name !== overwrites) platform.read(vector, start, views[name]);
      }
    if (overwrites && views.from && [overwrites, 'from'].every((name) => views[name] !== vectors[name]))
      views[overwrites] = views.from;
    const output = run(views as never, input as never, {
      start,
      hash: platform.hash,
      copy: platform.copy ?? portableCopy,
      allocate,
    });
    for (const name of output === false ? [] : writes) {
      const vector = vectors[name];
      if (vector && !(vector instanceof Float32Array))
        platform.write(vector, start, views[name] as Float32Array);
    }
    return output;
  };
}

export function inThisThread(platform: ShardPlatform): ShardRunner {
  const run = createJobRunner(platform);
  return (jobs) => Array.from(jobs, run);
}

function withoutFiles({ path }: FileVector): never {
  throw new TypeError(`expected a vector in memory, got the file ${path}`);
}

/** For vectors in memory, on any platform. */
export const portableRunner: ShardRunner = inThisThread({
  hash: sha256,
  read: withoutFiles,
  write: withoutFiles,
});

/**
 * Runs a task on each shard of some vectors of one length, and returns its results in order. It skips the shards for
 * which `inputOf` returns nothing.
 */
export function runPass<Name extends TaskName>(
  runner: ShardRunner,
  task: Name,
  vectors: { readonly [Key in keyof TaskVectors<Name>]: Vector | Extract<TaskVectors<Name>[Key], undefined> },
  inputOf: (shard: Shard) => TaskInput<Name> | undefined,
): TaskOutput<Name>[] {
  const named = Object.entries<Vector | undefined>(vectors);
  const length = named[0]?.[1]?.length ?? 0;
  function* jobs(): Generator<ShardJob> {
    for (let index = 0; index < shardCount(length); index++) {
      const shard = shardAt(index, length);
      const input = inputOf(shard);
      if (input === undefined) continue;
      const views = named.map(([name, vector]) => [
        name,
        vector instanceof Float32Array ? vector.subarray(shard.start, shard.end) : vector,
      ]);
      yield { task, shard, vectors: Object.fromEntries(views), input };
    }
  }
  return runner(jobs()) as TaskOutput<Name>[];
}
