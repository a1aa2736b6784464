import type { SettingsOf } from '@murmuration/base';
import type { Cell } from './cells.ts';
import { type Encoding, numberReader, RowValues } from './encodings.ts';
import type { Notation } from './read-rows.ts';

/** A table's cells for statistics: a model's inputs are clipped, and float32 would cost a regression its sixth digit. */
export interface ExactColumn {
  /** Its index among the encodings. */
  readonly index: number;
  readonly values: RowValues;
  /** Absent for categories, whose encoding is exact. */
  set?(row: number, cell: Cell, notation: Notation): void;
}

/** `encodings` are those of the label, the columns and the duration. Text is left out. */
export const exactColumnsOf = (
  { label, columns, survival, reading }: SettingsOf<'table'>,
  encodings: readonly Encoding[],
): readonly ExactColumn[] =>
  [label, ...columns, ...(survival ? [survival.duration] : [])].flatMap((column, index): ExactColumn[] => {
    const encoded = encodings[index]?.values;
    if (!('scale' in column)) return encoded ? [{ index, values: encoded }] : [];
    const [read, values] = [numberReader(column, reading), new RowValues(Float64Array)];
    return [
      { index, values, set: (row, cell, notation) => values.set(row, read(cell, notation) ?? Number.NaN) },
    ];
  });
