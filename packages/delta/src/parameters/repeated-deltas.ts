import { innerProducts } from '../rules/inner-products.ts';
import { placeOf, type SparseDelta } from '../sparse-delta.ts';
import { comparedValues, copyResemblance } from './defaults.ts';
import type { CoordinateRange } from './vectors/array-loops.ts';

/** A delta's values in a range, with indices from the range's start. */
function sliceOf({ indices, values }: SparseDelta, { start, end }: CoordinateRange): SparseDelta {
  const [from, to] = [placeOf(indices, start), placeOf(indices, end)];
  return {
    length: end - start,
    indices: indices.subarray(from, to).map((index) => index - start),
    values: values.subarray(from, to),
  };
}

/**
 * For each delta those among `others` that are nearly the same, in a range of θ that begins at a share of it. All are
 * compared in one pass.
 */
export function repeatedIn<Other extends { readonly delta: SparseDelta }>(
  deltas: readonly SparseDelta[],
  others: readonly Other[],
  share: number,
): readonly (readonly Other[])[] {
  const [first] = deltas;
  if (!first) return [];
  const said = Math.max(1, ...deltas.map(({ indices }) => indices.length));
  const length = Math.ceil(first.length * Math.min(1, comparedValues / said));
  const start = Math.floor(share * (first.length - length));
  const all = [...deltas, ...others.map(({ delta }) => delta)];
  const products = innerProducts(all.map((delta) => sliceOf(delta, { start, end: start + length })));
  const squares = products.map((row, index) => row[index] as number);
  return deltas.map((_, index) =>
    others.filter((_, other) => {
      const at = deltas.length + other;
      const lengths = Math.sqrt((squares[index] as number) * (squares[at] as number));
      return lengths > 0 && (products[index]?.[at] ?? 0) >= copyResemblance * lengths;
    }),
  );
}
