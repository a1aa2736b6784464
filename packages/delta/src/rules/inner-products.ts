import { chunkLength } from '../defaults.ts';
import type { SparseDelta } from '../sparse-delta.ts';

/**
 * The inner products of all deltas, a row each: float64 sums in the order of the coordinates. Costs only what deltas
 * have in common: values at a coordinate are linked, and each new one meets those that are there.
 *
 * The sums continue in `products`, which is changed and returned: shard after shard, in order, gives the same bits as
 * the whole deltas.
 */
export function innerProducts(
  deltas: readonly SparseDelta[],
  products: Float64Array[] = deltas.map(() => new Float64Array(deltas.length)),
): Float64Array[] {
  const length = deltas[0]?.length ?? 0;
  const cursors = new Uint32Array(deltas.length);
  const room = Math.min(chunkLength, length) * deltas.length;
  /** The newest link of each coordinate of a chunk, from 1 on; the link before it, whose it is, and what it says. */
  const newest = new Int32Array(chunkLength);
  const before = new Int32Array(room + 1);
  const whose = new Uint16Array(room + 1);
  const said = new Float64Array(room + 1);
  for (let start = 0; start < length; start += chunkLength) {
    newest.fill(0);
    let count = 0;
    for (let which = 0; which < deltas.length; which++) {
      const { indices, values } = deltas[which] as SparseDelta;
      const row = products[which] as Float64Array;
      const end = start + chunkLength;
      let square = row[which] as number;
      let cursor = cursors[which] as number;
      for (; cursor < indices.length; cursor++) {
        const index = indices[cursor] as number;
        if (index >= end) break;
        const value = values[cursor] as number;
        square += value * value;
        const last = newest[index - start] as number;
        for (let at = last; at > 0; at = before[at] as number) {
          const other = whose[at] as number;
          row[other] = (row[other] as number) + value * (said[at] as number);
        }
        count++;
        before[count] = last;
        whose[count] = which;
        said[count] = value;
        newest[index - start] = count;
      }
      row[which] = square;
      cursors[which] = cursor;
    }
  }
  for (let row = 0; row < products.length; row++)
    for (let column = row + 1; column < products.length; column++)
      (products[row] as Float64Array)[column] = (products[column] as Float64Array)[row] as number;
  return products;
}
