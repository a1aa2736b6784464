import { pieceValues } from './defaults.ts';
import type { Tensor } from './model.ts';
import { countOf } from './tensor-data.ts';

/** The buffer of the latest tensor that was read to its end. */
let spare: Float32Array | undefined;

/**
 * The values of a float32 tensor in order, some whole rows at a time. A tensor on disk is not loaded as a whole, and its
 * pieces share one buffer with those of later tensors: an array for each costs more in page faults and garbage collection than reading does.
 */
export function* tensorPieces(tensor: Tensor): Generator<Float32Array> {
  const { shape, readRange } = tensor;
  const count = countOf(shape);
  const row = Math.max(1, shape.at(-1) ?? 1);
  const step = Math.ceil(pieceValues / row) * row;
  if (!readRange) {
    const values = tensor.data as Float32Array;
    for (let from = 0; from < count; from += step) yield values.subarray(from, from + step);
    return;
  }
  const length = Math.min(count, step);
  const buffer = spare && spare.length >= length ? spare : new Float32Array(length);
  spare = undefined;
  for (let from = 0; from < count; from += step) {
    const piece = buffer.subarray(0, Math.min(step, count - from));
    readRange(from, piece);
    yield piece;
  }
  spare = buffer;
}
