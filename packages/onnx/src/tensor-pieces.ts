import { pieceValues } from './defaults.ts';
import type { Tensor } from './model.ts';
import { countOf } from './tensor-data.ts';

/** The values of a float32 tensor in order, some whole rows at a time. A tensor on disk is not loaded as a whole. */
export function* tensorPieces(tensor: Tensor): Generator<Float32Array> {
  const { shape, readRange } = tensor;
  const count = countOf(shape);
  const row = Math.max(1, shape.at(-1) ?? 1);
  const step = Math.ceil(pieceValues / row) * row;
  const data = readRange ? undefined : (tensor.data as Float32Array);
  for (let from = 0; from < count; from += step) {
    const to = Math.min(count, from + step);
    yield readRange ? readRange(from, to) : (data as Float32Array).subarray(from, to);
  }
}
