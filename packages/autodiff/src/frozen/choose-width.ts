import { halfMax } from '@murmuration/base';
import type { Tensor } from '@murmuration/onnx';
import { sampledValues, unchangedMax } from '../defaults.ts';
import {
  canStore,
  type FrozenWeight,
  type StoredWidth,
  storedLayout,
  storedWidths,
} from './frozen-weights.ts';
import { changeBy } from './store-weights.ts';

/** Bits of the frozen matrices; `auto`: 8, or 4 where a file holds no more than those say. */
export type FrozenBits = 32 | StoredWidth | 'auto';

function isWithin(values: Float32Array, most: number): boolean {
  for (let i = 0; i < values.length; i++) if (!(Math.abs(values[i] as number) <= most)) return false;
  return true;
}

/** Whether 4 bits say all that there is: a file that has no more is like that everywhere, so that some rows tell. */
function fitsFour(weight: FrozenWeight, values: Float32Array): boolean {
  const row = weight.shape.at(-1) ?? 1;
  const some = values.subarray(0, Math.ceil(sampledValues / row) * row);
  return changeBy({ ...weight, bits: 4 }, some) < unchangedMax;
}

/** A frozen weight as it is stored: on as many bits as asked for, or the next width that its shape and values allow. */
export function withWidth({ name, shape, data }: Tensor, wish: FrozenBits): FrozenWeight {
  const weight = { name, shape };
  const values = data as Float32Array;
  const allowed = storedWidths.filter((bits) => canStore(shape, bits));
  if (wish === 32 || !isWithin(values, halfMax)) return weight;
  const least = wish !== 'auto' ? wish : allowed.includes(4) && fitsFour(weight, values) ? 4 : 8;
  const bits = allowed.findLast((each) => each >= least);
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
