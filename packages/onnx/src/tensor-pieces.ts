import { pieceValues } from './defaults.ts';
import type { Tensor } from './model.ts';
import { countOf } from './tensor-data.ts';

/**
 * The values of a float32 tensor in order, some whole rows at a time. A tensor on disk is not loaded as a whole, and its
 * pieces share one buffer: an array for each costs more in page faults and garbage collection than reading does.
 */
export function* tensorPieces(tensor: Tensor): Generator<Float32Array> {
  const { shape, readRange } = tensor;
  const count = countOf(shape);
  const row = Math.max(1, shape.at(-1) ?? 1);
  const step = Math.ceil(pieceValues / row) * row;
  const values = readRange ? new Float32Array(Math.min(count, step)) : (tensor.data as Float32Array);
  for (let from = 0; from < count; from += step) {
    const piece = readRange ? values.subarray(0, count - from) : values.subarray(from, from + step);
    readRange?.(from, piece);
    yield piece;
  }
}
