import { mlpNames } from './check-header.ts';
import type { Checkpoint, Values } from './checkpoint.ts';

const sampledRows = 64;

function rmsOf(matrix: Values): number {
  const [rows = 0, columns = 0] = matrix.shape;
  const values = matrix.readRange ? new Float32Array(Math.min(rows, sampledRows) * columns) : matrix.read();
  matrix.readRange?.(0, values);
  return Math.sqrt(values.reduce((sum, value) => sum + value * value, 0) / values.length);
}

/** The typical size of a decoder's weights: the median root mean square of the matrices in its middle MLP. */
export function weightRmsOf({ config, tensors }: Checkpoint): number | undefined {
  const layers = mlpNames({ config });
  const sizes = [...tensors]
    .filter(([name]) => layers[layers.length >> 1]?.some((end) => name.endsWith(end)))
    .map(([, matrix]) => rmsOf(matrix));
  return sizes.sort((left, right) => left - right)[sizes.length >> 1];
}
