/** Weights that are made when they are read. */
import type { CheckpointTensor, Values } from './checkpoint.ts';

export const computed = (shape: readonly number[], read: () => Float32Array): CheckpointTensor => ({
  shape,
  storage: 'float32',
  read,
});

/** The same matrix the other way round. */
export function transposed(values: Float32Array, rows: number, columns: number): Float32Array {
  const result = new Float32Array(values.length);
  for (let row = 0; row < rows; row++)
    for (let column = 0; column < columns; column++)
      result[column * rows + row] = values[row * columns + column] as number;
  return result;
}

/** [rows, columns] → [columns, rows]. */
export const turned = ({ shape: [rows = 0, columns = 0], read }: Values): CheckpointTensor =>
  computed([columns, rows], () => transposed(read(), rows, columns));
