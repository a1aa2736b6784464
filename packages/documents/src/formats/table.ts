import Papa from 'papaparse';
import { isConversationColumn } from '../conversations/conversation.ts';
import { headerRowMax, sampledRecords, tableRowsMin } from '../defaults.ts';
import { mayHaveTranslations, namedColumns } from '../translations/language-columns.ts';
import { languageOf } from '../translations/language-names.ts';
import { isTatoebaLicence } from '../translations/tatoeba.ts';
import { isTextName } from './field-names.ts';
import { type Format, type FormatOptions, learnedFields, namedFields, textFormat } from './format.ts';
import { type FileRecord, textFieldOf, textsOfRecords } from './records.ts';
import { isSureHeader } from './sure-header.ts';
import { delimiters, type Row, usualWidth } from './table-delimiter.ts';
import { rowsIn, unclosed } from './table-rows.ts';

/** Cells that are empty at the end of a row say nothing. */
const widthOf = (row: Row): number => row.findLastIndex((cell) => cell.trim() !== '') + 1;
const trimmed = (row: Row): Row => row.slice(0, widthOf(row)).map((cell) => cell.trim());

/** Fields of conversations have small letters, unlike some columns. */
const nameOf = (cell: string): string =>
  isConversationColumn(cell.trim().toLowerCase()) ? cell.trim().toLowerCase() : cell.trim();

const isNamed = (row: Row): boolean =>
  row.some((cell) => isTextName(cell) || isConversationColumn(nameOf(cell)));

/** People write the name of a column with other capitals than the table, which may have both. */
const isColumn = (row: Row, field: string, cell: string): boolean =>
  cell.trim() === field ||
  (cell.trim().toLowerCase() === field.toLowerCase() && !row.some((other) => other.trim() === field));

const hasColumns = (row: Row, fields: readonly string[]): boolean =>
  fields.every((field) => row.some((cell) => isColumn(row, field, cell)));

/** Names of columns are short, different, and no numbers. */
const isHeader = (row: Row): boolean =>
  isNamed(row) ||
  (new Set(row).size === row.length &&
    row.every((cell) => cell.length <= 40 && /\p{L}/u.test(cell) && !/[.!?。]$/.test(cell)));

interface Top {
  /** Where the table begins: titles, dates and empty rows may stand above it. */
  readonly index: number;
  /** Whether the names of the columns stand there. */
  readonly hasNames: boolean;
}

function topOf(rows: readonly Row[], fields: readonly string[]): Top {
  const first = rows.slice(0, headerRowMax);
  const width = usualWidth(rows);
  const isOneColumn = rows.every((row) => row.length <= 1);
  const named = first.findIndex((row) =>
    fields.length === 0 ? (row.length > 1 || isOneColumn) && isNamed(row) : hasColumns(row, fields),
  );
  if (named >= 0) return { index: named, hasNames: true };
  const index = first.findIndex((row) => row.length > 0 && row.length >= width);
  return { index, hasNames: index >= 0 && isHeader(first[index] as Row) };
}

/** How cells become records. */
class Columns {
  readonly #names: Row;
  /** Some programs write a space after each delimiter. */
  readonly #isSpaced: boolean;

  constructor(header: Row, { hasNames, fields }: { hasNames: boolean; fields: readonly string[] }) {
    this.#names = header.map((cell, index) => {
      const name = fields.find((field) => isColumn(header, field, cell)) ?? nameOf(cell);
      const place = `column ${index + 1}`;
      return (hasNames && (!fields.includes(place) || hasColumns(header, [place])) && name) || place;
    });
    this.#isSpaced = hasNames && header.length > 1 && header.slice(1).every((name) => name.startsWith(' '));
  }

  get count(): number {
    return this.#names.length;
  }

  recordOf(row: Row): FileRecord {
    return Object.fromEntries(
      row.map((cell, index) => [
        this.#names[index] ?? `column ${index + 1}`,
        this.#isSpaced ? cell.replace(/^ /, '') : cell,
      ]),
    );
  }
}

const findsTranslations = (options: FormatOptions): boolean =>
  !options.isAsReleased && learnedFields(options).length === 0;

/** Whether a row names the columns of translations. Above further languages, it is a record that has one as a value. */
function namesTranslations(row: Row, below: readonly Row[], options: FormatOptions): boolean {
  if (!findsTranslations(options) || row.length < 2) return false;
  if (namedColumns(row, options.languages)) return true;
  if (!mayHaveTranslations(row) || !isHeader(row.filter(Boolean))) return false;
  const isLanguage = (cell = ''): boolean => languageOf(cell)?.isSure === true;
  return !row.some((cell, at) => isLanguage(cell) && isLanguage(below[0]?.[at]));
}

/** People who number the columns of translations mean that there is no header. */
function topOfTranslations(rows: readonly Row[], top: Top, options: FormatOptions): Top {
  const [header = [], ...below] = rows.slice(top.index);
  if (!findsTranslations(options)) return top;
  if (namesTranslations(header, below, options)) return { ...top, hasNames: true };
  const places = header.map((_, at) => `column ${at + 1}`);
  const isNumbered =
    namedColumns(places, options.languages) && !isNamed(header) && !isSureHeader(header, below);
  return isNumbered ? { ...top, hasNames: false } : top;
}

/** `isGrid`: no delimiter can have moved a cell, so one beyond the header is in a column without a name. */
export async function* recordsOfRows(
  pieces: AsyncGenerator<readonly Row[]>,
  options: FormatOptions,
  isGrid = false,
): AsyncGenerator<Iterable<FileRecord>> {
  const { rows } = options;
  const fields = namedFields(options);
  const { value: first = [] } = (await pieces.next()) as { readonly value?: readonly Row[] };
  const beginning = first.slice(0, sampledRecords).map(trimmed);
  const { index: top, hasNames } = topOfTranslations(beginning, topOf(beginning, fields), options);
  const columns = new Columns(first[top]?.slice(0, beginning[top]?.length) ?? [], { hasNames, fields });
  const header = beginning[top] ?? [];
  const isTranslated = namesTranslations(header, beginning.slice(top + 1), options);
  const isKnown = isTranslated || isNamed(header) || fields.some((field) => hasColumns(header, [field]));
  rows.doubtfulHeader = isKnown || isSureHeader(header, beginning.slice(top + 1)) ? [] : header;
  let number = hasNames ? top + 1 : Math.max(top, 0);
  // Files that were concatenated repeat it.
  const isHeaderAgain = (row: Row): boolean =>
    hasNames && !options.isAsReleased && header.every((name, at) => name === row[at]?.trim());
  function* recordsOf(some: readonly Row[]): Generator<FileRecord> {
    for (const row of some) {
      number++;
      const count = widthOf(row);
      if (row === unclosed) rows.bad(`row ${number} has a quotation mark that is never closed`);
      else if (count > columns.count && !isGrid)
        rows.bad(
          `row ${number} has ${count} cells, not ${columns.count}: quote text that contains the delimiter`,
        );
      else if (count > 0 && !isHeaderAgain(row)) {
        rows.good();
        // A missing translation leaves its record a translation.
        const missing = isTranslated ? header.slice(count).map(() => '') : [];
        yield columns.recordOf([...row.slice(0, count), ...missing]);
      }
    }
  }
  yield recordsOf(first.slice(number));
  for await (const some of pieces) yield recordsOf(some);
}

/** Names of columns in the first line, one of them for text, or that which people named. */
function beginsLikeTable(beginning: string, fields: readonly string[]): boolean {
  const [first = '', second = ''] = beginning.split('\n');
  return delimiters.some((delimiter) => {
    const cells = first.split(delimiter).map((cell) => cell.replaceAll('"', ''));
    if (fields.length > 0 && cells.length > 1 && hasColumns(cells, fields)) return true;
    return (
      cells.length > 1 &&
      cells.some(isTextName) &&
      cells.every((cell) => /^[\p{L}\p{M}\d_-]{1,30}$/u.test(cell)) &&
      second.includes(delimiter)
    );
  });
}

/** Names of columns above many rows with as many cells, of which one has text. Prose has a space behind its commas. */
function isLikeTable(beginning: string): boolean {
  const [first = ''] = beginning.split('\n', 1);
  const whole = beginning.slice(0, beginning.lastIndexOf('\n'));
  return delimiters.some((delimiter) => {
    if (!first.includes(delimiter) || !isHeader(first.split(delimiter).map((cell) => cell.trim())))
      return false;
    const [header = [], ...rows] = Papa.parse<string[]>(whole, { delimiter, preview: sampledRecords }).data;
    const isEven = rows.every(
      (row) => row.length === header.length && !row.slice(1).some((cell) => cell.startsWith(' ')),
    );
    const columns = new Columns(header, { hasNames: true, fields: [] });
    return (
      isEven &&
      rows.length >= tableRowsMin &&
      textFieldOf(rows.map((row) => columns.recordOf(row))) !== undefined
    );
  });
}

/** Only languages in the first line, or a row of Tatoeba, and as many cells in the next. */
function beginsTranslations(beginning: string, options: FormatOptions): boolean {
  return delimiters.some((delimiter) => {
    const [header = [], row = []] = Papa.parse<string[]>(beginning.slice(0, 2_000), {
      delimiter,
      preview: 2,
    }).data;
    if (header.length < 2 || row.length !== header.length || !findsTranslations(options)) return false;
    if (namedColumns(header, options.languages)) return true;
    return isTatoebaLicence(header[2]) || header.every((cell) => languageOf(cell)?.isSure);
  });
}

export const table: Format = textFormat({
  name: 'table',
  matches: ({ text, extension }, options) =>
    /^\.(csv|tsv|tab)$/.test(extension) ||
    beginsLikeTable(text.beginning.slice(0, 2_000), namedFields(options)) ||
    (/^(\.(txt|text|dat|asc|xls))?$/.test(extension) &&
      (isLikeTable(text.beginning) || beginsTranslations(text.beginning, options))),
  read({ text }, options) {
    const pieces = rowsIn(text, { fields: namedFields(options), isPrivate: options.units !== undefined });
    return textsOfRecords(recordsOfRows(pieces, options), options);
  },
});
