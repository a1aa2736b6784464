/** Rules for the cells of a table that its reader and its exported graph share. Part of the run format. */
import { type SettingsOf, tableClip } from './sample-kinds.ts';

/** Absent in runs of format 6. */
export type TableReading = SettingsOf<'table'>['reading'];

/** Moves `reading` from the columns of `describeTable` to the table's settings, where a run has it. */
export function withColumnsReading<Data extends { readonly columns: readonly object[] }>(data: Data): Data {
  const isInferred = (column?: { reading?: TableReading }): boolean => column?.reading === 2;
  if (!data.columns.some(isInferred)) return data;
  const plain = ({ reading: _, ...column }: { reading?: TableReading }): object => column;
  const columns = data.columns.map((column) => (isInferred(column) ? plain(column) : column));
  return { ...data, reading: 2, columns };
}

export interface Scaling {
  readonly center: number;
  readonly scale: number;
  readonly missing?: readonly number[];
}

/** 999 is not among them: it may be the value of the sickest patient. */
const usualCodes = [-99, -999, -9_999, -99_999];

/** The numbers that are read as missing: those of the schema, and the usual ones where they would be clipped. */
export const missingCodesOf = (
  { center, scale, missing = [] }: Scaling,
  reading: TableReading,
): readonly number[] => [
  ...new Set([...missing, ...usualCodes.filter((code) => reading && code < center - tableClip * scale)]),
];

/** Whether two names are one number, as `250.1` and `250.10`. Then every zero in their column counts. */
export function areCodes(names: readonly string[]): boolean {
  const numbers = names.map(Number).filter(Number.isFinite);
  return new Set(numbers).size < numbers.length;
}

/** Spellings of the category `-`. */
export const minusSigns: readonly string[] = ['-', '−', '–', '—'];
