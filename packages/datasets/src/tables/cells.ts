/** What a cell means: a missing value, a number in any locale's notation, or the name of a category. */
import { areCodes, foldName, minusSigns, type TableReading } from '@murmuration/base';
import { type Cell, type DecimalMark, isMissing } from '@murmuration/documents';

export { type Cell, isMissing };

/** The `5` of `<5` or `≥ 5`, as laboratories report values beyond their limits. */
export const boundOf = (cell: Cell): string | undefined =>
  typeof cell === 'string' ? /^(?:[<>]=?|[≤≥＜＞])\s*(.+)$/.exec(cell)?.[1] : undefined;

const plain = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
/** Groups of three digits, or of two as in India. */
const notations: Readonly<Record<DecimalMark, RegExp>> = {
  '.': /^[+-]?(\d*|[1-9]\d{0,2}([, '’]\d{2,3})*[, '’]\d{3})(\.\d*)?(e[+-]?\d+)?$/i,
  ',': /^[+-]?(\d*|[1-9]\d{0,2}([. '’]\d{3})+)(,\d*)?(e[+-]?\d+)?$/i,
};

function numberWith(text: string, mark: DecimalMark): number {
  if (mark === '.' && plain.test(text)) return Number(text);
  const bare = text
    .replace(/\s/g, ' ')
    .replace('−', '-')
    .replace(/^(-?)\p{Sc} ?| ?[%\p{Sc}]$/gu, '$1')
    .replace(/^\((.*)\)$/, '-$1');
  if (!/\d/.test(bare) || !notations[mark].test(bare)) return Number.NaN;
  const value = Number(bare.replace(mark === '.' ? /[, '’]/g : /[. '’]/g, '').replace(',', '.'));
  return text.endsWith('%') ? value / 100 : value;
}

const otherMark = { '.': ',', ',': '.' } as const;
const booleans: ReadonlyMap<string, number> = new Map([
  ['false', 0],
  ['true', 1],
]);

/**
 * NaN for a cell that is no number. `mark` decides only what is ambiguous, such as `1,234`. `12%` is 0.12, as in a
 * spreadsheet.
 */
export function numberOf(cell: Cell, mark: DecimalMark): number {
  if (typeof cell === 'number') return cell;
  const usual = numberWith(cell, mark);
  if (!Number.isNaN(usual)) return usual;
  return booleans.get(cell.toLowerCase()) ?? numberWith(cell, otherMark[mark]);
}

/** The decimal mark that most of the unambiguous cells have, if any has one. */
export function decimalMarkOf(cells: Iterable<Cell>): DecimalMark | undefined {
  let balance = 0;
  for (const cell of cells)
    if (typeof cell === 'string' && /[.,]/.test(cell))
      balance += Number(Number.isNaN(numberWith(cell, ','))) - Number(Number.isNaN(numberWith(cell, '.')));
  if (balance === 0) return undefined;
  return balance > 0 ? '.' : ',';
}

/** Those of a float32. */
const fractionDigits = 7;

/** Equal for cells that differ only in case and spaces. */
export const writtenKeyOf = (cell: Cell): string => foldName(String(cell)).replace(/\s+/g, ' ');

/** Equal for cells that name one category: `1`, `1.0`, `01` and `TRUE`, or `Male` and `male`. */
export function categoryKeyOf(cell: Cell): string {
  const value = numberOf(cell, typeof cell === 'string' && /^-?\d+,\d+$/.test(cell) ? ',' : '.');
  if (!(Math.abs(value) <= Number.MAX_SAFE_INTEGER)) return writtenKeyOf(cell);
  return String(Number.isInteger(value) ? value : Number(value.toPrecision(fractionDigits)));
}

/** Returns a function from a cell to its position among `names`. A name as it is written wins over an equivalent one. */
export function categoryIndexer(
  names: readonly string[],
  reading?: TableReading,
): (cell: Cell) => number | undefined {
  const exact = new Map<Cell, number>(names.map((name, index) => [name, index]));
  const minus = names.findIndex((name) => minusSigns.includes(name));
  if (reading && minus >= 0) for (const sign of minusSigns) exact.set(sign, exact.get(sign) ?? minus);
  const keyOf = reading && areCodes(names) ? writtenKeyOf : categoryKeyOf;
  const equivalent = new Map(names.map((name, index) => [keyOf(name), index]));
  return (cell) =>
    exact.get(cell) ?? exact.get(String(cell)) ?? (isMissing(cell) ? undefined : equivalent.get(keyOf(cell)));
}
