/**
 * What a peer's engine may hold of the memory: what the owner allows, or the machine has, without what the other process
 * of the peer takes. An engine that took more all the same makes its steps in smaller parts the next time.
 */
import type { FactError } from '@murmuration/base';
import { machineMemory } from '@murmuration/system';
import { memoryShareMax, memorySuspectShare, peerMemoryBytes } from '../defaults.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';

export interface EngineMemory {
  readonly bytesMax: number;
  /** Of the ways to make a step, the largest first, so many have taken more. */
  readonly waysPassed: number;
  /** What the peer would need to train, where this is too little. */
  readonly needs?: number | undefined;
  /** What the owner said when this was found. */
  readonly owners: number | undefined;
}

/** `before`: what an earlier engine has shown, which holds until the owner allows something else. */
export function engineMemory(
  { memoryBytesMax: owners }: Pick<PeerLimits, 'memoryBytesMax'>,
  before?: EngineMemory,
  machineBytes: number = machineMemory().bytes,
): EngineMemory {
  const allowed = Math.min(owners ?? Number.POSITIVE_INFINITY, memoryShareMax * machineBytes);
  const bytesMax = Math.max(1, allowed - peerMemoryBytes);
  return before && before.owners === owners ? { ...before, bytesMax } : { bytesMax, owners, waysPassed: 0 };
}

/**
 * What follows from the end of an engine, or of its start: `undefined` where memory was not the reason. The system ends
 * a process that takes too much without a word, so one that was killed with much of it counts, too.
 */
export function lessMemory(
  error: Pick<FactError<string>, 'code' | 'facts'>,
  memory: EngineMemory,
  lastBytes: number,
): EngineMemory | undefined {
  const { reason, tookTooMuch, bytes, device = 'cpu' } = error.facts;
  // What a GPU took says nothing about the CPU, which follows it.
  if (memory.needs !== undefined || device !== 'cpu') return undefined;
  if (error.code === 'too-much-memory') return { ...memory, needs: Number(bytes) + peerMemoryBytes };
  const isSuspect = reason === 'SIGKILL' && lastBytes > memorySuspectShare * memory.bytesMax;
  if (error.code !== 'engine-died' || !(tookTooMuch || isSuspect)) return undefined;
  return { ...memory, waysPassed: memory.waysPassed + 1 };
}
