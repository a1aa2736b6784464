/** Samples to predict: they need no label, and pass in their order, one batch at a time. None is left out. */
import { createInput, type Inputs } from '../batches/inputs.ts';
import { type Column, readRow } from '../batches/rows/column.ts';

export interface UnlabeledRow {
  /** What identifies the sample, in the order of `idNames`. */
  readonly ids: readonly string[];
  /** Why it cannot be read. Its inputs are then meaningless. */
  readonly problem?: string | undefined;
  /** What is wrong with a sample that is predicted anyway. */
  readonly caveat?: string | undefined;
  /** The columns of a table that the model reads as missing. */
  readonly missing?: readonly string[];
}

export interface UnlabeledBatch {
  /** The same in all batches. */
  readonly idNames: readonly string[];
  readonly rows: readonly UnlabeledRow[];
  readonly inputs: Inputs;
  /** Samples in `inputs`: the rows, and padding if the model has a fixed batch size. */
  readonly size: number;
}

/** Reading waits for it. */
export type BatchTaker = (batch: UnlabeledBatch) => Promise<void>;

/** Reads the inputs of rows that begin at `first` in the columns. */
export async function readBatch(
  columns: readonly Column[],
  wanted: readonly UnlabeledRow[],
  first = 0,
  size: number = wanted.length,
): Promise<Omit<UnlabeledBatch, 'idNames'>> {
  const inputs = Object.fromEntries(
    columns.map(({ input, type, sample }) => [input, createInput(type, [size, ...sample])]),
  );
  const rows: UnlabeledRow[] = [];
  for (const [place, row] of wanted.entries()) {
    const problem = row.problem ?? (await readRow(columns, first + place, inputs, place));
    rows.push({ ...row, problem });
    if (problem === undefined) continue;
    // An invalid index would fail the whole batch.
    for (const { data } of Object.values(inputs)) {
      const rowBytes = data.byteLength / size;
      new Uint8Array(data.buffer, place * rowBytes, rowBytes).fill(0);
    }
  }
  return { rows, inputs, size };
}
