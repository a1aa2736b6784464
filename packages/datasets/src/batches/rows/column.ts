/** Samples that are rows of columns, one column for each input of a model. */

import { EngineError } from '@murmuration/base';
import type { Patients } from '@murmuration/documents';
import type { ArrayType } from '../../arrays/npy.ts';
import type { InputArray, Inputs } from '../inputs.ts';
import type { SamplesReport } from '../reports.ts';

/** One input's values in all rows. */
export interface Column {
  readonly input: string;
  /** The graph's type. */
  readonly type: ArrayType;
  /** As many as the other columns have. */
  readonly rows: number;
  /** Shape of one sample. */
  readonly sample: readonly number[];
  /** Of a column with the classes of pictures. */
  readonly classes?: SamplesReport['classes'];
  /** Of a column of texts. */
  readonly truncated?: SamplesReport['truncated'];
  readonly classOrder?: SamplesReport['classOrder'];
  /** What one row takes in its file. */
  readonly rowBytes: number;
  /**
   * Writes one sample's values into `target` from an index on. Throws `EngineError` `bad-samples` for a row that is to
   * be left out.
   */
  read(row: number, target: InputArray, at: number): void | Promise<void>;
  /** What tells the rows from others, wherever their file lies: as many bytes for each of some of them. */
  content?(first: number, count: number): Uint8Array | Promise<Uint8Array>;
  /** Of content: as long as this is the same, it is. */
  readonly source?: string;
  /** Of pictures in a table: what the field that was asked for says of each row. */
  readonly owners?: readonly string[] | undefined;
  /** Of pictures that are split by patient. */
  readonly patients?: Patients | undefined;
  /** Hears of rows that will soon be read, so that one which takes long is ready by then. */
  expect?(row: number): void;
  /**
   * Looks for rows that are to be left out before they are read, and stops beyond `countMax` of them; absent where that
   * was done when the column was made.
   */
  scan?(countMax: number): readonly BadRow[] | Promise<readonly BadRow[]>;
  /** About rows that are used nonetheless. */
  warnings?(): Promise<readonly string[]>;
  /** Absent where nothing is open. */
  close?(): void;
}

/** A row that no step could use. */
export interface BadRow {
  readonly row: number;
  /** What is wrong, where, and what was expected. */
  readonly problem: string;
}

/** Columns that were opened together. */
export interface Rows {
  readonly columns: readonly Column[];
  readonly count: number;
  /** Those that are known to be bad; what they are is told once. */
  readonly bad: Set<number>;
}

export function closeAll(columns: readonly Column[]): void {
  for (const column of columns) column.close?.();
}

/** Reads a row into its place of a batch; gives what is wrong with it, if anything is. */
export async function readRow(
  columns: readonly Column[],
  row: number,
  inputs: Inputs,
  place: number,
): Promise<string | undefined> {
  try {
    for (const column of columns) {
      const values = inputs[column.input];
      const length = column.sample.reduce((product, size) => product * size, 1);
      const reading = values && column.read(row, values.data, place * length);
      if (reading) await reading;
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof EngineError) || error.code !== 'bad-samples') throw error;
    return error.message;
  }
}
