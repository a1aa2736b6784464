import type { TableReading } from '@murmuration/base';
import type { SourceFile } from '../source/source-file.ts';
import { type Cell, columnKeyOf, type DecimalMark } from './table-cell.ts';

export type Cells = readonly Cell[] & {
  /** The row before merged cells were filled and durations converted: its privacy mark must be the same in every run. */
  readonly stored?: readonly Cell[];
};

/** A grid of cells: a CSV, JSON or Parquet file, or a worksheet. Titles may stand above its header. */
export interface Sheet {
  /** Of a worksheet. */
  readonly name?: string;
  /** The one that is usual with its delimiter. */
  readonly mark: DecimalMark;
  /** The number of its first row in messages. */
  readonly firstRow: number;
  /** Where the first row comes from, if the format names its columns. */
  readonly names?: 'keys' | 'schema';
  /** How many of the rows that were read are hidden, as by a filter. */
  hiddenRows?(): number;
  /** All rows, empty ones too, some at a time. */
  rows(): AsyncIterable<readonly Cells[]> | Iterable<readonly Cells[]>;
}

/** The columns that a table is opened for. */
export interface WantedColumns {
  /** Each file must have these. */
  readonly names: readonly string[];
  /** Whether the other columns are needed, too. */
  readonly needsAll?: boolean;
  /** Whether a workbook is read beyond the first sheet that has the columns. */
  readonly everySheet?: boolean;
  /** Whether only the first rows are needed. */
  readonly isSampled?: boolean;
  /** The column of the privacy unit. With it, no row changes how another one is read. */
  readonly unit?: string | undefined;
  /** That of the run's schema. With it, merged cells are filled, a series of sheets is read, and a row of units is skipped. */
  readonly reading?: TableReading;
  /** Receives what the user should know about a file's layout. */
  readonly onWarning?: (warning: string) => void;
}

/** Returns `undefined` for a file of another format. Throws `LeftOut`, or anything for a damaged file. */
export type SheetFormat = (file: SourceFile, wanted: WantedColumns) => Promise<readonly Sheet[] | undefined>;

/** How many of `names` a row contains. */
export function countNames(row: Cells, names: readonly string[]): number {
  const keys = new Set(row.map(columnKeyOf));
  return names.filter((name) => keys.has(columnKeyOf(name))).length;
}
