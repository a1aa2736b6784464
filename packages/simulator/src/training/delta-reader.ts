/** Reads deltas as every peer must: the bytes are those of this run, base and author. Peers share what is decoded. */
import type { PeerId } from '@murmuration/base';
import { DeltaError, type DeltaLimits, deltaNorm, readDelta, type SparseDelta } from '@murmuration/delta';
import type { BlockId } from '@murmuration/protocol';

interface Origin {
  readonly author: PeerId;
  readonly base: BlockId;
}

export interface DeltaReader {
  /** The delta, unless the bytes are not one of this author and base. */
  read(bytes: Uint8Array, expected: Origin): SparseDelta | undefined;
  /** Whether the bytes are what an announcement says of them. */
  isValid(bytes: Uint8Array, announced: Origin & { readonly norm: number }): boolean;
}

export function createDeltaReader(runDigest: Uint8Array, limits: DeltaLimits): DeltaReader {
  const known = new WeakMap<Uint8Array, Origin & { readonly delta: SparseDelta }>();
  const read: DeltaReader['read'] = (bytes, { author, base }) => {
    const found = known.get(bytes);
    if (found?.author === author && found.base === base) return found.delta;
    try {
      const { delta } = readDelta(bytes, { runDigest, limits }, { author, base });
      known.set(bytes, { author, base, delta });
      return delta;
    } catch (error) {
      if (error instanceof DeltaError) return undefined;
      throw error;
    }
  };
  return {
    read,
    isValid(bytes, announced) {
      const delta = read(bytes, announced);
      return delta !== undefined && deltaNorm(delta) === announced.norm;
    },
  };
}
