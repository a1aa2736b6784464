/** Vectors of float32 values side by side in one WebAssembly memory, and the loops over ranges of them. */

import { instantiate } from '@murmuration/base/wasm-code';
import {
  type LoopName,
  loopSignatures,
  type ScalarOf,
  type SimdFunctions,
  simdFunctions,
  type VectorOf,
} from './simd-kernels.ts';

/** A vector of a `VectorMemory`. */
export interface FlatVector {
  readonly values: Float32Array;
}

/** Values of a vector from an index on. */
export interface VectorRange {
  readonly vector: FlatVector;
  readonly from: number;
}

/** Vectors and the loops over them. */
export interface VectorMemory {
  /** In the order of the lengths asked for; zeros at first. They never move. */
  readonly vectors: readonly FlatVector[];
  /** Σ x² over a range, in float64. */
  sumOfSquares(range: VectorRange, length: number): number;
  /** Runs a loop over `length` values of each of its vectors. */
  run<Name extends LoopName>(
    loop: Name,
    length: number,
    ranges: Readonly<Record<VectorOf<Name>, VectorRange>>,
    scalars: Readonly<Record<ScalarOf<Name>, number>>,
  ): void;
}

/** The same, where a sum can be made piece by piece. */
export interface WasmVectorMemory extends VectorMemory {
  /** With `continues`, the sum includes the last one, whose length was a multiple of four: the bits of one range. */
  sumOfSquares(range: VectorRange, length: number, continues?: boolean): number;
}

const lanes = 4;
const laneBytes = 16;
/** Where the last values of ranges, that fill no four lanes, are worked on. The last 32 bytes are partial sums. */
const scratchBytes = 8 * laneBytes;
const sumsAt = scratchBytes - 32;

const bytesFor = (length: number): number => Math.ceil(length / lanes) * laneBytes;

/** The size of the memory for vectors of these lengths. */
export const wasmBytesFor = (lengths: readonly number[]): number =>
  lengths.reduce((sum, length) => sum + bytesFor(length), scratchBytes);

/**
 * Allocates one vector per length, in at most 4 GiB. Loops see whole groups of four values; the up to three behind them
 * are moved to a place of four, so that every value meets the same instructions.
 */
export function createWasmMemory(lengths: readonly number[]): WasmVectorMemory {
  const { memory, functions } = instantiate<SimdFunctions>(simdFunctions, wasmBytesFor(lengths));
  const all = new Float32Array(memory.buffer);
  let next = scratchBytes;
  const vectors = lengths.map((length): FlatVector => {
    const at = next;
    next += bytesFor(length);
    return { values: new Float32Array(memory.buffer, at, length) };
  });
  const pointerOf = ({ vector, from }: VectorRange): number => vector.values.byteOffset + from * 4;

  /** Calls `work` with pointers to places that hold the last `count` values of each range, then puts them back. */
  function withTail(pointers: readonly number[], count: number, work: (places: number[]) => void): void {
    all.fill(0, 0, scratchBytes / 4);
    const places = pointers.map((pointer, index) => {
      all.copyWithin((index * laneBytes) / 4, pointer / 4, pointer / 4 + count);
      return index * laneBytes;
    });
    work(places);
    pointers.forEach((pointer, index) => {
      const place = (index * laneBytes) / 4;
      all.copyWithin(pointer / 4, place, place + count);
    });
  }

  return {
    vectors,
    sumOfSquares(range, length, continues = false) {
      if (!continues) all.fill(0, sumsAt / 4, scratchBytes / 4);
      const rest = length % lanes;
      const pointer = pointerOf(range);
      let sum = functions.sumOfSquares(pointer, length - rest, sumsAt);
      if (rest > 0)
        withTail([pointer + (length - rest) * 4], rest, ([place]) => {
          sum += functions.sumOfSquares(place as number, lanes, sumsAt);
        });
      return sum;
    },
    run(loop, length, ranges, scalars) {
      const signature = loopSignatures[loop];
      const pointers = signature.vectors.map((name) =>
        pointerOf(ranges[name as keyof typeof ranges] as VectorRange),
      );
      const numbers = signature.scalars.map((name) => scalars[name as keyof typeof scalars] as number);
      const rest = length % lanes;
      const call = functions[loop] as (...parameters: readonly number[]) => void;
      call(...pointers, length - rest, ...numbers);
      if (rest === 0) return;
      const tails = pointers.map((pointer) => pointer + (length - rest) * 4);
      withTail(tails, rest, (places) => call(...places, lanes, ...numbers));
    },
  };
}
