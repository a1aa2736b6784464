/**
 * Running statistics of batch normalization. A delta carries its author's whole and as float32, because a quantized
 * change would turn a variance negative. They are ordered by layer: its means, then its variances.
 */
import type { StatisticsLayer } from '@murmuration/base';
import { DeltaError } from './errors.ts';

/** The number of values that a delta carries. */
export const statisticsCount = (layers: readonly StatisticsLayer[] = []): number =>
  layers.reduce((count, { channels }) => count + 2 * channels, 0);

/** The coordinate in θ of each value. */
export function statisticsIndices(layers: readonly StatisticsLayer[] = []): Uint32Array {
  const indices = new Uint32Array(statisticsCount(layers));
  let at = 0;
  for (const { mean, variance, channels } of layers)
    for (const start of [mean, variance]) for (let i = 0; i < channels; i++) indices[at++] = start + i;
  return indices;
}

/** Whether all values are finite, and no variance is negative. */
export function areValidStatistics(values: Float32Array, layers: readonly StatisticsLayer[]): boolean {
  let end = 0;
  for (const { channels } of layers) {
    end += 2 * channels;
    if (values.subarray(end - channels, end).some((variance) => variance < 0)) return false;
  }
  return values.every(Number.isFinite);
}

export function writeStatistics(values: Float32Array): Uint8Array {
  const view = new DataView(new ArrayBuffer(4 * values.length));
  for (const [index, value] of values.entries()) view.setFloat32(4 * index, value, true);
  return new Uint8Array(view.buffer);
}

/** Reads the statistics at the end of `bytes`. Throws `DeltaError` `truncated`, `not-finite`. */
export function readStatistics(bytes: Uint8Array, layers: readonly StatisticsLayer[]): Float32Array {
  const length = statisticsCount(layers);
  const start = bytes.length - 4 * length;
  if (start < 0)
    throw new DeltaError(`delta: expected ${4 * length} bytes of running statistics, got ${bytes.length}`, {
      code: 'truncated',
      length: bytes.length,
    });
  const view = new DataView(bytes.buffer, bytes.byteOffset + start, 4 * length);
  const values = Float32Array.from({ length }, (_, index) => view.getFloat32(4 * index, true));
  if (!areValidStatistics(values, layers))
    throw new DeltaError('delta: expected finite running statistics without a negative variance', {
      code: 'not-finite',
    });
  return values;
}
