/**
 * The loops of `simd-kernels.ts` over arrays that lie anywhere, shared memory included: stretch by stretch they pass
 * through a small memory, of which each thread has its own.
 */
import { type LoopName, loopSignatures, type ScalarOf, type VectorOf, writtenBy } from './simd-kernels.ts';
import { createWasmMemory, type FlatVector, type VectorMemory, type VectorRange } from './wasm-memory.ts';

/** Neighbouring coordinates. */
export interface CoordinateRange {
  readonly start: number;
  readonly end: number;
}

/** The stretches of a loop's vectors fit into a core's own cache. */
const stretchLength = 8_192;
const vectorsMax = Math.max(...Object.values(loopSignatures).map(({ vectors }) => vectors.length));
const memory = createWasmMemory(Array.from({ length: vectorsMax }, () => stretchLength));

/** Copies values to an array of the same length, which does not overlap them. */
export type CopyValues = (from: Float32Array, to: Float32Array) => void;

export const portableCopy: CopyValues = (from, to) => to.set(from);

const partOf = ({ vector, from }: VectorRange, at: number, length: number): Float32Array =>
  vector.values.subarray(from + at, from + at + length);

function run<Name extends LoopName>(
  loop: Name,
  total: number,
  ranges: Readonly<Record<VectorOf<Name>, VectorRange>>,
  scalars: Readonly<Record<ScalarOf<Name>, number>>,
  copy = portableCopy,
): void {
  const written = writtenBy(loop);
  const names: readonly (keyof typeof ranges)[] = loopSignatures[loop].vectors;
  const places = names.map((name, index) => ({
    name,
    range: ranges[name],
    stretch: memory.vectors[index] as FlatVector,
  }));
  const changed = places.filter(({ name }) => written.has(name));
  const stretches = Object.fromEntries(
    places.map(({ name, stretch }) => [name, { vector: stretch, from: 0 }]),
  );
  for (let at = 0; at < total; at += stretchLength) {
    const length = Math.min(stretchLength, total - at);
    for (const { range, stretch } of places)
      copy(partOf(range, at, length), stretch.values.subarray(0, length));
    memory.run(loop, length, stretches as typeof ranges, scalars);
    for (const { range, stretch } of changed)
      copy(stretch.values.subarray(0, length), partOf(range, at, length));
  }
}

function sumOfSquares(range: VectorRange, total: number): number {
  const stretch = memory.vectors[0] as FlatVector;
  let sum = 0;
  for (let at = 0; at < total; at += stretchLength) {
    const length = Math.min(stretchLength, total - at);
    stretch.values.set(partOf(range, at, length));
    sum = memory.sumOfSquares({ vector: stretch, from: 0 }, length, at > 0);
  }
  return sum;
}

export const areFinite = (values: Float32Array): boolean =>
  Number.isFinite(sumOfSquares({ vector: { values }, from: 0 }, values.length));

/** Allocates one ordinary array per length. */
export const createArrayMemory = (lengths: readonly number[]): VectorMemory => ({
  vectors: lengths.map((length) => ({ values: new Float32Array(length) })),
  sumOfSquares,
  run,
});

/** Runs a loop over the same range of arrays. Arrays that the loop only reads are not written. */
export function runOverArrays<Name extends LoopName>(
  loop: Name,
  { start, end }: CoordinateRange,
  arrays: Readonly<Record<VectorOf<Name>, Float32Array>>,
  scalars: Readonly<Record<ScalarOf<Name>, number>>,
  copy?: CopyValues,
): void {
  const ranges = Object.entries<Float32Array>(arrays).map(([name, values]) => [
    name,
    { vector: { values }, from: start },
  ]);
  run(loop, end - start, Object.fromEntries(ranges), scalars, copy);
}
