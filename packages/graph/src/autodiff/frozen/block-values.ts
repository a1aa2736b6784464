/**
 * Numbers on 8 or 4 bits, in blocks of 32 neighbours with one scale each. On 8 bits a number is scale · n, with n from
 * −127 to 127: as in GGUF's Q8_0. On 4 bits it is scale · (n − zero/16), with n and the block's zero from 0: what GGUF
 * has as Q4_0 comes back to the bit, Q4_1 and Q4_K within a thirty-second of a scale.
 */

import { type ByteQuantizer, createByteQuantizer, doubles, fromHalf, toHalf } from '@murmuration/base';
import { addDoubles, binary, simd } from '@murmuration/base/wasm-code';
import { blockLength } from '../defaults.ts';
import { batchLength, createNibbleKernels, gridCount, type NibbleKernels } from './nibble-kernels.ts';

/** Blocks of numbers on 8 bits. */
export interface ByteBlocks {
  readonly numbers: Int8Array;
  /** Of half precision, as bits. */
  readonly scales: Uint16Array;
}

/** Blocks of numbers on 4 bits; here each still has a byte. */
export interface NibbleBlocks {
  readonly numbers: Uint8Array;
  readonly scales: Uint16Array;
  readonly zeros: Uint8Array;
}

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

const divideDoubles = binary(simd(0xf3));
let quantize: ByteQuantizer | undefined;

export function toBytes(values: Float32Array, numbers: Int8Array = new Int8Array(values.length)): ByteBlocks {
  // As `Math.round`: a quotient lies within ±191, and is a tie or far from one.
  quantize ??= createByteQuantizer({
    place: (pair, scale) => addDoubles(divideDoubles(pair, scale), doubles(256.5)),
    origin: 256,
  });
  const scales = new Uint16Array(values.length / blockLength);
  const unscaled: number[] = [];
  quantize(values, numbers, (largest, block) => {
    const half = toHalf(largest / 127);
    const scale = fromHalf(half);
    scales[block] = half;
    if (scale === 0 || !Number.isFinite(scale)) unscaled.push(block);
    return scale;
  });
  for (const block of unscaled) numbers.fill(0, block * blockLength, (block + 1) * blockLength);
  return { numbers, scales };
}

export function fromBytes(
  { numbers, scales }: ByteBlocks,
  values: Float32Array = new Float32Array(numbers.length),
): Float32Array {
  for (let block = 0; block < scales.length; block++) {
    const scale = fromHalf(scales[block] as number);
    const end = (block + 1) * blockLength;
    for (let i = end - blockLength; i < end; i++) values[i] = scale * (numbers[i] as number);
  }
  return values;
}

/** Cutting a block's extremes off a little makes the steps between all others smaller. */
const shares = [1, 0.94, 0.88, 0.82];

let kernels: NibbleKernels | undefined;
const [gridHalves, gridZeros] = [new Uint16Array(gridCount), new Uint8Array(gridCount)];

/** Rounds the block at an index of the kernels' values. Returns the grid that it took, or −1 if the block is all zeros. */
function roundBlock(kernels: NibbleKernels, start: number): number {
  const { extremes, scales, inverses, offsets, errors, chosen } = kernels;
  kernels.findExtremes(4 * start, start);
  let [low, high] = [0, 0];
  for (let lane = 0; lane < 4; lane++) {
    low = Math.min(low, extremes[lane] as number);
    high = Math.max(high, extremes[4 + lane] as number);
  }
  for (let grid = 0; grid <= shares.length; grid++) {
    const share = grid < shares.length ? (shares[grid] as number) : 0;
    const half = toHalf(share === 0 ? Math.max(high, -low) / 8 : (share * (high - low)) / 15);
    const scale = fromHalf(half);
    const zero =
      share === 0 ? 16 * (high > -low ? 7 : 8) : clamp(Math.round((-16 * share * low) / scale), 0, 255);
    gridHalves[grid] = half;
    gridZeros[grid] = zero;
    scales[grid] = scale;
    inverses[grid] = 1 / scale;
    offsets[grid] = zero / 16;
  }
  kernels.findErrors(4 * start, start);
  let [best, least] = [-1, Number.POSITIVE_INFINITY];
  for (let grid = 0; grid <= shares.length; grid++)
    if (scales[grid] !== 0 && (errors[grid] as number) < least) {
      best = grid;
      least = errors[grid] as number;
    }
  if (best < 0) return best;
  chosen[0] = chosen[1] = scales[best] as number;
  chosen[2] = chosen[3] = offsets[best] as number;
  kernels.round(4 * start, start);
  return best;
}

/**
 * Of each block the scale and the zero that change its values least: with 16 steps from the lowest to the highest value
 * or about so, or as GGUF's Q4_0 does, which has the largest value at an end. The values are finite.
 */
export function toNibbles(values: Float32Array): NibbleBlocks {
  kernels ??= createNibbleKernels();
  const numbers = new Uint8Array(values.length);
  const scales = new Uint16Array(values.length / blockLength);
  const zeros = new Uint8Array(scales.length);
  for (let from = 0; from < values.length; from += batchLength) {
    const batch = values.subarray(from, from + batchLength);
    kernels.values.set(batch);
    kernels.numbers.fill(0);
    for (let start = 0; start < batch.length; start += blockLength) {
      const grid = roundBlock(kernels, start);
      if (grid < 0) continue;
      scales[(from + start) / blockLength] = gridHalves[grid] as number;
      zeros[(from + start) / blockLength] = gridZeros[grid] as number;
    }
    numbers.set(kernels.numbers.subarray(0, batch.length), from);
  }
  return { numbers, scales, zeros };
}

export function fromNibbles(
  { numbers, scales, zeros }: NibbleBlocks,
  values: Float32Array = new Float32Array(numbers.length),
): Float32Array {
  for (const [block, half] of scales.entries()) {
    const step = fromHalf(half) / 16;
    const end = (block + 1) * blockLength;
    for (let i = end - blockLength; i < end; i++)
      values[i] = step * (16 * (numbers[i] as number) - (zeros[block] as number));
  }
  return values;
}
