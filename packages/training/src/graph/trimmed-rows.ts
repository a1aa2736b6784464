/** An encoder's rows are padded to the run's context. These functions remove the padding that they share. */
import { createInput, type Inputs, type InputValues } from '@murmuration/datasets';

/** Rows of a batch, and the number of tokens in the longest of them. */
export interface RowGroup {
  readonly rows: readonly number[];
  readonly tokens: number;
}

/**
 * Groups rows of similar length, longest first. A group has at most `tokensMax` tokens with its padding, unless it is a
 * single row.
 */
export function groupByLength(inputs: Inputs, tokensMax: number): readonly RowGroup[] {
  const { shape, data } = inputs.attention_mask as InputValues;
  const [batch = 0, context = 0] = shape;
  const lengths = Array.from({ length: batch }, (_, row) => ({
    row,
    tokens: Math.max(
      1,
      (data as BigInt64Array).subarray(row * context, (row + 1) * context).lastIndexOf(1n) + 1,
    ),
  }));
  const groups: { readonly rows: number[]; readonly tokens: number }[] = [];
  for (const { row, tokens } of lengths.sort((a, b) => b.tokens - a.tokens)) {
    const last = groups.at(-1);
    if (last && (last.rows.length + 1) * last.tokens <= tokensMax) last.rows.push(row);
    else groups.push({ rows: [row], tokens });
  }
  return groups;
}

/** Some rows of each input, cut to a width. */
export const cutRows = (inputs: Inputs, rows: readonly number[], widthOf: (name: string) => number): Inputs =>
  Object.fromEntries(
    Object.entries(inputs).map(([name, { type, shape, data }]) => {
      const [, stride = 1] = shape;
      const kept = Math.min(stride, widthOf(name));
      const part = createInput(type, shape.length === 1 ? [rows.length] : [rows.length, kept]);
      for (const [at, row] of rows.entries())
        part.data.set(data.subarray(row * stride, row * stride + kept) as never, at * kept);
      return [name, part];
    }),
  );

/** The inputs of a group, cut to its length. */
export const inputsOfGroup = (inputs: Inputs, { rows, tokens }: RowGroup): Inputs =>
  cutRows(inputs, rows, (name) => (name === 'targets' ? Number.POSITIVE_INFINITY : tokens));

/** All rows in their order, cut to the length of the longest. */
export function trimmed(inputs: Inputs): Inputs {
  const [all] = groupByLength(inputs, Number.POSITIVE_INFINITY);
  return all ? inputsOfGroup(inputs, { ...all, rows: all.rows.toSorted((a, b) => a - b) }) : inputs;
}
