import type { SparseDelta } from './sparse-delta.ts';

/** A sparse vector under construction: its arrays have room for more values than there are. */
export interface RoomySparse {
  readonly length: number;
  readonly indices: Uint32Array<ArrayBuffer>;
  readonly values: Float32Array<ArrayBuffer>;
}

/** An empty sparse vector with room for so many values. */
export const createRoomy = (length: number, room: number): RoomySparse => ({
  length,
  indices: new Uint32Array(room),
  values: new Float32Array(room),
});

/** The first `count` values, where they lie: what is too long is given back. */
export const firstOf = ({ length, indices, values }: RoomySparse, count: number): SparseDelta => ({
  length,
  indices: new Uint32Array(indices.buffer.transfer(count * Uint32Array.BYTES_PER_ELEMENT)),
  values: new Float32Array(values.buffer.transfer(count * Float32Array.BYTES_PER_ELEMENT)),
});

/** Memory that is used again, for results that are needed only for a while: allocation costs as much as decoding. */
export interface SparseScratch {
  /** Room for so many values, with any contents. */
  take(length: number, room: number): RoomySparse;
  /** Ends the life of all results so far. */
  clear(): void;
}

/** It grows to what is taken between two calls of `clear`. */
export function createSparseScratch(): SparseScratch {
  let { indices, values } = createRoomy(0, 0);
  let used = 0;
  return {
    take(length, room) {
      const from = used;
      used += room;
      if (used > indices.length) ({ indices, values } = createRoomy(0, Math.ceil(1.25 * used)));
      return { length, indices: indices.subarray(from, used), values: values.subarray(from, used) };
    },
    clear() {
      used = 0;
    },
  };
}
