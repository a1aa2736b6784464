import { foldName } from '@murmuration/base';

/** Parquet and Excel store numbers as such. Everything else is text, and an empty cell is `''`. */
export type Cell = string | number;

/** Libraries save formulas without their values, which must not pass as empty cells. */
export const unsavedFormula = '=(formula without a saved value)';

/** As R, pandas, SAS, Stata, databases and spreadsheets write it. `None` is often a category. */
const missing =
  /^(|<?n[/.]?a\.?>?|nan|nat|null|\\n|[-–—.?]|#(n\/a|nv|null!|ref!|value!|num!|name\?|div\/0!))$/i;

export const isMissing = (cell: Cell): boolean =>
  typeof cell === 'number' ? Number.isNaN(cell) : missing.test(cell);

/** Equal for names of one column: `Blood pressure` and `blood_pressure`. */
export const columnKeyOf = (name: Cell): string =>
  foldName(String(name).replace(/\p{Cf}/gu, '')).replace(/[\s_]+/g, ' ');

export type DecimalMark = '.' | ',';
