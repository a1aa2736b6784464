/**
 * Column types for a run without `reading` (format 6). Its reader skips a row with an unknown category or a cell such as `<5`,
 * so every value is kept, however rare. Programs depend on these results: improve `column-types.ts` instead.
 */
import { foldName, type TableColumn, type TableLabel } from '@murmuration/base';
import { inferredCategoriesMax, numericClassesMax, profiledCells } from '../defaults.ts';
import { type Cell, categoryKeyOf, type DecimalMark, isMissing, numberOf } from './cells.ts';
import { isIndexName } from './column-names.ts';
import { date, type TypeRules } from './column-types.ts';

/** What is remembered of a column, in memory that does not grow with it. */
class ColumnProfile {
  /** Cells that are not missing. */
  count = 0;
  hasMissing = false;
  /** The first spelling of each value, until there are too many for categories. */
  readonly distinct: Map<string, Cell> = new Map();
  /** Evenly spaced cells, and their numbers or NaN. */
  sample: { readonly cell: Cell; readonly value: number }[] = [];
  readonly #seen = new Set<Cell>();
  #stride = 1;

  add(cell: Cell, mark: DecimalMark): void {
    if (isMissing(cell)) {
      this.hasMissing = true;
      return;
    }
    if (this.distinct.size <= inferredCategoriesMax && !this.#seen.has(cell)) {
      this.#seen.add(cell);
      const key = categoryKeyOf(cell);
      if (!this.distinct.has(key)) this.distinct.set(key, cell);
    }
    if (this.count++ % this.#stride !== 0) return;
    if (this.sample.push({ cell, value: numberOf(cell, mark) }) < profiledCells) return;
    this.sample = this.sample.filter((_, index) => index % 2 === 0);
    this.#stride *= 2;
  }

  get numbers(): readonly number[] {
    return this.sample.map(({ value }) => value).filter(Number.isFinite);
  }

  /** A few other cells, such as `<5`, are reported as invalid when the table is read. */
  get isNumeric(): boolean {
    const cells = this.sample.filter(({ cell }) => cell !== 'None');
    const hasWords = cells.every(({ cell }) => /^(true|false)$/i.test(String(cell)));
    return !hasWords && this.numbers.length >= 0.9 * cells.length;
  }

  shareOf(pattern: RegExp): number {
    return this.sample.filter(({ cell }) => pattern.test(String(cell))).length / this.sample.length;
  }

  /**
   * Numbers in their order, then names in theirs, so that the order of the rows does not show. Codes keep their leading
   * zeros, since an export compares text.
   */
  get names(): string[] {
    const names = Array.from(this.distinct, ([key, cell]) =>
      typeof cell === 'number' || /^(?!0\d+$)[-+\d.,]+$/.test(cell)
        ? key
        : cell.normalize('NFC').replace(/\s+/g, ' '),
    );
    return names.sort(
      (one, other) => Number(one) - Number(other) || (foldName(one) < foldName(other) ? -1 : 1),
    );
  }
}

/** Mean and standard deviation without the outer percent, rounded to the first digit of the deviation. */
function scalingOf(numbers: readonly number[]): { readonly center: number; readonly scale: number } {
  const sorted = numbers.toSorted((one, other) => one - other);
  const cut = Math.floor(sorted.length / 100);
  const inner = sorted.slice(cut, sorted.length - cut);
  const values = inner[0] === inner.at(-1) ? sorted : inner;
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const variance = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / values.length;
  const scale = Number(Math.sqrt(variance).toPrecision(1)) || 1;
  const step = 10 ** Math.floor(Math.log10(scale));
  return { center: Number((Math.round(mean / step) * step).toPrecision(12)) || 0, scale };
}

/** `PatientID` as `patient id`. */
const wordsOf = (name: string): string =>
  name
    .replace(/(\p{Ll})(\p{Lu})/gu, '$1 $2')
    .replace(/[\s_.-]+/g, ' ')
    .trim()
    .toLowerCase();

const identifierName =
  /(^| )(id|uu?id|guid|identifier|mrn|ssn|e ?mail|phone|surname)$|^id |^((patient|pat|subject|person|participant|customer|user|case|record|encounter|account|nhs) ?(id|no|nr|nbr|num|number|code|key|name)?|(first|last|full|given|family)? ?name|address)$/;

/** Exports may write a date as a number of days or seconds. */
const dateName = /(^| )(date|datetime|timestamp|dob|birthdate|birthday)$|^date /;

/** Integers that hardly repeat, and count up or have one length, as measurements do not. */
function areSerialNumbers(numbers: readonly number[]): boolean {
  if (numbers.length < 10 || !numbers.every(Number.isInteger)) return false;
  const lengths = new Set(numbers.map((value) => String(value).length));
  const [length = 0] = lengths;
  if (lengths.size === 1 && length >= 9) return true;
  if (new Set(numbers).size < numbers.length) return false;
  const rises = numbers.every((value, index) => index === 0 || value > (numbers[index - 1] as number));
  const isDense = Math.max(...numbers) - Math.min(...numbers) < 2 * numbers.length;
  return rises || isDense || (lengths.size === 1 && length >= 6);
}

/** The column, or why it is left out. */
function columnOf(name: string, profile: ColumnProfile): TableColumn | string {
  const { count, distinct } = profile;
  if (isIndexName(name)) return 'row number';
  if (identifierName.test(wordsOf(name))) return 'identifier';
  if (count === 0) return 'empty';
  if (profile.shareOf(date) > 0.8 || (profile.isNumeric && distinct.size > 2 && dateName.test(wordsOf(name))))
    return 'date';
  // A checkbox has one value or none.
  if (distinct.size === 1 && !profile.hasMissing) return 'constant';
  if (profile.isNumeric)
    return areSerialNumbers(profile.numbers)
      ? 'identifier'
      : { name, type: 'number', ...scalingOf(profile.numbers) };
  const repeats = distinct.size <= count / 2 || (distinct.size < count && count <= 20);
  const isProse =
    profile.shareOf(/^(\S+\s+){5}|^.{80}/s) > 0.2 || profile.names.some(({ length }) => length > 256);
  if (isProse || (!repeats && profile.shareOf(/\s/) > 0.5)) return 'free text';
  if (!repeats || (distinct.size > 20 && profile.shareOf(/^\D*\d{3,}$/) > 0.9)) return 'identifier';
  if (distinct.size > inferredCategoriesMax) return `more than ${inferredCategoriesMax} different values`;
  return { name, type: 'category', categories: profile.names };
}

/** The label, or why the column cannot be one. */
function labelOf(name: string, profile: ColumnProfile): TableLabel | string {
  const { count, distinct, isNumeric, numbers } = profile;
  if (distinct.size < 2) return count === 0 ? 'is empty' : 'has only one value';
  const areFew = distinct.size <= numericClassesMax && distinct.size <= count / 2;
  if (isNumeric && distinct.size > 2 && !(areFew && (distinct.size <= 10 || numbers.every(Number.isInteger))))
    return { name, ...scalingOf(numbers) };
  if (distinct.size > inferredCategoriesMax || (count > 20 && distinct.size > count / 2))
    return 'has too many different values for classes, and they are not numbers';
  return { name, classes: profile.names };
}

export const format6Types: TypeRules<ColumnProfile> = {
  createProfile: () => new ColumnProfile(),
  columnOf,
  labelOf,
};
