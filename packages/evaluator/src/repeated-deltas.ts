import { innerProducts, placeOf, type SparseDelta } from '@murmuration/delta';
import { copyResemblance } from '@murmuration/parameters';
import { comparedValues } from './defaults.ts';

/** What a delta says of so many coordinates, from `start` on. */
function stretchOf({ indices, values }: SparseDelta, start: number, length: number): SparseDelta {
  const [from, to] = [placeOf(indices, start), placeOf(indices, start + length)];
  return {
    length,
    indices: indices.subarray(from, to).map((index) => index - start),
    values: values.subarray(from, to),
  };
}

/**
 * For each delta the places of those among `others` that say nearly the same, in a stretch of θ that begins at a share of
 * it. All are compared in one pass.
 */
export function repeatedIn(
  deltas: readonly SparseDelta[],
  others: readonly SparseDelta[],
  share: number,
): readonly (readonly number[])[] {
  const [first] = deltas;
  if (!first) return [];
  const said = Math.max(1, ...deltas.map(({ indices }) => indices.length));
  const length = Math.ceil(first.length * Math.min(1, comparedValues / said));
  const start = Math.floor(share * (first.length - length));
  const products = innerProducts([...deltas, ...others].map((delta) => stretchOf(delta, start, length)));
  const squares = products.map((row, index) => row[index] as number);
  return deltas.map((_, index) =>
    [...others.keys()].filter((other) => {
      const at = deltas.length + other;
      const lengths = Math.sqrt((squares[index] as number) * (squares[at] as number));
      return lengths > 0 && (products[index]?.[at] ?? 0) >= copyResemblance * lengths;
    }),
  );
}
