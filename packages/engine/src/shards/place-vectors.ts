/** Where an engine's vectors lie, and how many threads work on them. */

import type { ShardRunner, Vector } from '@murmuration/delta';
import { shardCount } from '@murmuration/delta';
import { machineCores, machineMemory } from '@murmuration/system';
import type { TrainingInit } from '@murmuration/training';
import { inMemoryShare, shardsPerThread, shardThreadsMax } from '../defaults.ts';
import { createFileVector } from './file-vectors.ts';
import { createThreadPool } from './thread-pool.ts';

export interface VectorPlace {
  readonly runner: ShardRunner;
  /** Zeros, as many as θ has. */
  allocate(): Vector;
}

/** θ of an observer is on disk when it would take too much of the memory that the engine may use. */
export async function placeVectors(
  { run, directory, memoryMaxBytes }: TrainingInit,
  trains: boolean,
): Promise<VectorPlace> {
  const length = run.initial.parameters;
  const bytes = length * Float32Array.BYTES_PER_ELEMENT;
  const isOnDisk = !trains && bytes > inMemoryShare * (memoryMaxBytes ?? machineMemory().bytes);
  const useful = Math.floor(shardCount(length) / shardsPerThread);
  const count = Math.max(1, Math.min(Math.floor(machineCores()), useful, shardThreadsMax));
  return {
    runner: await createThreadPool(count),
    allocate: () =>
      isOnDisk
        ? createFileVector(directory, length)
        : new Float32Array(count > 1 ? new SharedArrayBuffer(bytes) : new ArrayBuffer(bytes)),
  };
}
