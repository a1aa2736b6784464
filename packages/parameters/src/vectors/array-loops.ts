/**
 * The loops of `simd-kernels.ts` over arrays that lie anywhere: stretch by stretch they pass through a small memory.
 */
import { assert } from '@murmuration/base';
import { type LoopName, loopSignatures, type ScalarOf, type VectorOf } from './simd-kernels.ts';
import { createVectorMemory, type VectorRange } from './vector-memory.ts';

/** Neighbouring coordinates. */
export interface CoordinateRange {
  readonly start: number;
  readonly end: number;
}

/** Three stretches of so many values fit into a core's own cache. */
const stretchLength = 16_384;
const memory = createVectorMemory([stretchLength, stretchLength, stretchLength]);

/** Runs a loop over the same range of up to three arrays. */
export function runOverArrays<Name extends LoopName>(
  loop: Name,
  { start, end }: CoordinateRange,
  arrays: Readonly<Record<VectorOf<Name>, Float32Array>>,
  scalars: Readonly<Record<ScalarOf<Name>, number>>,
): void {
  const names: readonly VectorOf<Name>[] = loopSignatures[loop].vectors;
  assert(names.length <= memory.vectors.length, `a loop of at most ${memory.vectors.length} vectors`);
  const places = names.map((name, index) => ({
    name,
    array: arrays[name],
    range: { vector: memory.vectors[index], from: 0 } as VectorRange,
  }));
  const ranges = Object.fromEntries(places.map(({ name, range }) => [name, range]));
  for (let at = start; at < end; at += stretchLength) {
    const length = Math.min(stretchLength, end - at);
    for (const { array, range } of places) range.vector.values.set(array.subarray(at, at + length));
    memory.run(loop, length, ranges as Record<VectorOf<Name>, VectorRange>, scalars);
    for (const { array, range } of places) array.set(range.vector.values.subarray(0, length), at);
  }
}
