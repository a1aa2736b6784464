import { halfMax } from '@murmuration/base';
import type { Tensor } from '../../onnx/model.ts';
import { tensorPieces } from '../../onnx/tensor-pieces.ts';
import { sampledValues, unchangedMax } from '../defaults.ts';
import { normOf } from '../parameter-lines.ts';
import {
  canStore,
  type FrozenWeight,
  type StoredWidth,
  storedLayout,
  storedWidths,
} from './frozen-weights.ts';
import { largestMagnitude } from './largest-magnitude.ts';
import { changeBy } from './store-weights.ts';

/**
 * Bits of the frozen matrices; `auto`: 8, or 4 where a file holds no more than those say. 8 bits raise the loss of
 * SmolLM2-135M by 0.1 %, and 4 bits by 9 %.
 */
export type FrozenBits = 32 | StoredWidth | 'auto';

/** Whether 4 bits say all that there is: a file that has no more is like that everywhere, so that some rows tell. */
function fitsFour(weight: FrozenWeight, values: Float32Array): boolean {
  const row = weight.shape.at(-1) ?? 1;
  const some = values.subarray(0, Math.ceil(sampledValues / row) * row);
  const rounded = { ...weight, bits: 4 } as const;
  const first = some.subarray(0, Math.ceil(some.length / row / 32) * row);
  // Mostly the error in a few rows is too large for all of them, and rounding to 4 bits is slow.
  if (changeBy(rounded, first) * normOf(first) > unchangedMax * normOf(some)) return false;
  return changeBy(rounded, some) < unchangedMax;
}

/** A frozen weight as it is stored: on as many bits as asked for, or the next width that its shape and values allow. */
export function withWidth(tensor: Tensor, wish: FrozenBits): FrozenWeight {
  const { name, shape } = tensor;
  const weight = { name, shape };
  if (wish === 32) return weight;
  const allowed = storedWidths.filter((bits) => canStore(shape, bits));
  let least = wish === 'auto' ? undefined : wish;
  for (const piece of tensorPieces(tensor)) {
    if (!(largestMagnitude(piece) <= halfMax)) return weight;
    // The first piece has more than the `sampledValues` that `fitsFour` reads.
    least ??= allowed.includes(4) && fitsFour(weight, piece) ? 4 : 8;
  }
  const bits = allowed.findLast((each) => each >= (least ?? 8));
  return bits === undefined ? weight : { ...weight, bits };
}

/** Length of the blob for weights of these shapes, where their values allow that many bits. */
export function frozenBytesOf(shapes: readonly (readonly number[])[], wish: 32 | StoredWidth): number {
  const weights = shapes.map((shape, index): FrozenWeight => {
    const bits = storedWidths.findLast((each) => each >= wish && canStore(shape, each));
    return { name: `${index}`, shape, ...(bits && { bits }) };
  });
  return storedLayout(weights).bytes;
}
