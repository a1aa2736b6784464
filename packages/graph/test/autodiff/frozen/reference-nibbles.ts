/** 4-bit quantization in plain loops, as released. Its results are part of the ids of runs. */
import { fromHalf, toHalf } from '@murmuration/base';
import { blockLength } from '../../../src/autodiff/defaults.ts';
import type { NibbleBlocks } from '../../../src/autodiff/frozen/block-values.ts';

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

/** Cutting a block's extremes off a little makes the steps between all others smaller. */
const shares = [1, 0.94, 0.88, 0.82];

/** The number from 0 to 15 that is nearest to `place`; `Math.round` takes three times as long. */
const nearest = (place: number): number => (place < 0 ? 0 : place > 14.5 ? 15 : (place + 0.5) | 0);

/** Σ (value − what it becomes)² over a block; more than `most` where it is known to be. */
function errorOf(values: Float32Array, start: number, scale: number, zero: number, most: number): number {
  const inverse = 1 / scale;
  const offset = zero / 16;
  let error = 0;
  for (let i = start; i < start + blockLength && error < most; i++) {
    const value = values[i] as number;
    const difference = value - scale * (nearest(value * inverse + offset) - offset);
    error += difference * difference;
  }
  return error;
}

/**
 * Of each block the scale and the zero that change its values least: with 16 steps from the lowest to the highest value
 * or about so, or as GGUF's Q4_0 does, which has the largest value at an end.
 */
export function referenceNibbles(values: Float32Array): NibbleBlocks {
  const numbers = new Uint8Array(values.length);
  const scales = new Uint16Array(values.length / blockLength);
  const zeros = new Uint8Array(scales.length);
  for (let block = 0; block < scales.length; block++) {
    const start = block * blockLength;
    const end = start + blockLength;
    let low = 0;
    let high = 0;
    for (let i = start; i < end; i++) {
      const value = values[i] as number;
      if (value < low) low = value;
      if (value > high) high = value;
    }
    let best = Number.POSITIVE_INFINITY;
    for (let turn = 0; turn <= shares.length && best > 0; turn++) {
      const share = shares[turn];
      const half = toHalf(share === undefined ? Math.max(high, -low) / 8 : (share * (high - low)) / 15);
      const scale = fromHalf(half);
      if (scale === 0) continue;
      const zero =
        share === undefined
          ? 16 * (high > -low ? 7 : 8)
          : clamp(Math.round((-16 * share * low) / scale), 0, 255);
      const error = errorOf(values, start, scale, zero, best);
      if (error >= best) continue;
      best = error;
      scales[block] = half;
      zeros[block] = zero;
    }
    const scale = fromHalf(scales[block] as number);
    if (scale === 0) continue;
    const offset = (zeros[block] as number) / 16;
    for (let i = start; i < end; i++) numbers[i] = nearest((values[i] as number) / scale + offset);
  }
  return { numbers, scales, zeros };
}
