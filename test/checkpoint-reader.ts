import type { CheckpointArray, CheckpointReader } from '@murmuration/delta';

/** Reads copies of arrays as a checkpoint file would return them. */
export function readerOf(arrays: readonly CheckpointArray[]): CheckpointReader {
  const copies = arrays.map((array) => array.slice().buffer as ArrayBuffer).values();
  const take = (): ArrayBuffer => copies.next().value as ArrayBuffer;
  return {
    take,
    fill(target) {
      const values = new Float32Array(take());
      target?.set(values);
      return values.length > 0;
    },
  };
}
