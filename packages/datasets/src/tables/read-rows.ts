/** The rows of the tables at some paths, in any format, under their headers. */
import { EngineError, namesInWords } from '@murmuration/base';
import {
  type Cells,
  columnKeyOf,
  countNames,
  type DecimalMark,
  excelSheets,
  findFiles,
  guessInWords,
  isFilePath,
  isRecordWith,
  isSureHeader,
  LeftOut,
  namedBy,
  reasonOf,
  type Sheet,
  type SourceFile,
  sampledRecords,
  TakerFailed,
  unclosed,
  usualWidth,
  type WantedColumns,
  WithoutUnit,
  withSource,
} from '@murmuration/documents';
import { tableHeaderRowMax } from '../defaults.ts';
import { engineErrorOf } from '../errors.ts';
import { boundOf, type Cell, decimalMarkOf, isMissing, numberOf } from './cells.ts';
import { chooseSheets, type HeadedSheet } from './choose-sheets.ts';
import { csvSheets } from './csv-sheets.ts';
import { jsonSheets, noRecord } from './json-sheets.ts';
import { parquetSheets } from './parquet-sheets.ts';

/** How a column writes numbers. */
export interface Notation {
  readonly mark: DecimalMark;
  /** Whether cells have shown it. Otherwise it is the one that is usual with the delimiter. */
  readonly isSure: boolean;
}

/** One file's table. */
export interface TableHeader {
  /** The file, and the sheet of a workbook. */
  readonly source: string;
  readonly names: readonly string[];
  readonly notations: readonly Notation[];
  /** The first rows. With a privacy unit they must not decide how others are read. */
  readonly sample: readonly Cells[];
  /** The position of a column, or −1. Throws `EngineError` `bad-data-path` if two have that name. */
  indexOf(name: string): number;
}

/** Receives the rows of one file. `number` is the one that a spreadsheet shows. */
export interface RowTaker {
  /** `cells` may be fewer than the columns. */
  row(cells: Cells, number: number): void;
  malformed?(problem: string, number: number, cells: Cells): void;
  /** Awaited after each piece of the file, before more is read. The cause of its `TakerFailed` is rethrown. */
  drain?(): Promise<void>;
}

const badTable = (path: string, problem: string, cause?: unknown): EngineError =>
  new EngineError(`Cannot use ${path}: ${problem}`, { code: 'bad-data-path', path }, { cause });

const widthOf = (row: Cells): number => row.findLastIndex((cell) => cell !== '') + 1;

/** The row with most of the names, or the first of the usual width. */
function headerIndexOf(rows: readonly Cells[], { names, reading }: WantedColumns): number {
  const top = rows.slice(0, tableHeaderRowMax).map((row) => row.filter((cell) => cell !== '').map(String));
  const counts = top.map((row) => (row.length > 1 ? countNames(row, names) : 0));
  const most = Math.max(0, ...counts);
  // Of a header that is merged over two rows, the lower one has all names.
  if (most > 0)
    return counts.findIndex(
      (count, at) => count === most && !(reading && rows[at + 1]?.stored && counts[at + 1] === most),
    );
  const width = usualWidth(top);
  return top.findIndex((row) => row.length > 0 && row.length >= Math.min(width, Math.max(2, width - 1)));
}

function headerOf(
  source: string,
  row: Cells,
  below: readonly Cells[],
  usual: DecimalMark,
): Omit<TableHeader, 'sample'> {
  const names = row.slice(0, widthOf(row)).map(String);
  const keys = names.map(columnKeyOf);
  const marks = names.map((_, index) => decimalMarkOf(below.map((cells): Cell => cells[index] ?? '')));
  const [common, other] = new Set(marks.filter((mark) => mark !== undefined));
  return {
    source,
    names,
    notations: marks.map((own) => ({ mark: own ?? (other ? usual : (common ?? usual)), isSure: !!own })),
    indexOf(name) {
      const [among, key] = names.includes(name) ? [names, name] : [keys, columnKeyOf(name)];
      if (among.indexOf(key) === among.lastIndexOf(key)) return among.indexOf(key);
      throw badTable(source, `two columns are named ${JSON.stringify(name)}. Rename or remove one.`);
    },
  };
}

/** `number` is that of the header's row. */
type TakerOf = (header: TableHeader, number: number) => RowTaker;

const isNumber = (cell: Cell): boolean => !Number.isNaN(numberOf(boundOf(cell) ?? cell, '.'));

/** Whether the first row has no number, words above numbers, and nothing that occurs again in a wanted column. */
function beginsWithUnits(
  { names, sample: [first = [], ...rows] }: TableHeader,
  wanted: readonly string[],
): boolean {
  const keys = new Set(wanted.map(columnKeyOf));
  const columns = first
    .map((cell, at) => ({
      cell,
      isWanted: keys.has(columnKeyOf(names[at] ?? '')),
      below: rows.map((row) => row[at] ?? '').filter((each) => !isMissing(each)),
    }))
    .filter(({ cell }) => !isMissing(cell));
  return (
    columns.every(({ cell, below, isWanted }) => !isNumber(cell) && !(isWanted && below.includes(cell))) &&
    columns.some(({ below }) => below.filter(isNumber).length > Math.max(2, 0.8 * below.length))
  );
}

interface OpenSheet {
  readonly header: TableHeader;
  /** The index of the header's row. */
  readonly top: number;
  /** Whether no row above it is as wide. */
  readonly isFirst: boolean;
  /** The rows that were read with the header, and then the others. */
  readonly below: readonly Cells[];
  readonly pieces: AsyncIterable<readonly Cells[]>;
}

async function openSheet(sheet: Sheet, path: string, wanted: WantedColumns): Promise<OpenSheet> {
  const pieces = (async function* () {
    yield* sheet.rows();
  })();
  let first: readonly Cells[] = [];
  while (first.length < sampledRecords) {
    const next = await pieces.next();
    if (next.done) break;
    first = first.concat(next.value);
  }
  const top = sheet.names ? 0 : headerIndexOf(first, wanted);
  const below = first.slice(top + 1);
  const source = sheet.name === undefined ? path : `${path}, sheet ${JSON.stringify(sheet.name)}`;
  const header = headerOf(source, first[top] ?? [], wanted.unit === undefined ? below : [], sheet.mark);
  const isFirst = first.slice(0, top).every((row) => widthOf(row) < header.names.length);
  return { isFirst, header: { ...header, sample: below.slice(0, sampledRecords) }, top, below, pieces };
}

/** A table without a wanted column. */
interface Lacking {
  readonly source: string;
  readonly isEmpty: boolean;
  readonly missing: readonly string[];
  /** Absent where the header may be a record. */
  readonly unused: readonly string[] | undefined;
}

function sureNamesOf(
  sheet: Sheet,
  { names, sample }: TableHeader,
  matched: number,
): readonly string[] | undefined {
  if (sheet.names !== 'keys')
    return sheet.names || matched > 1 || isSureHeader(names, sample) ? names : undefined;
  // A key that only one record has may be a person's name.
  const shared = names.filter((_, at) => sample.filter((row) => (row[at] ?? '') !== '').length > 1);
  return shared.length > 0 || matched > 0 ? shared : undefined;
}

function lackOf(
  sheet: Sheet,
  { header, isFirst }: OpenSheet,
  { names, unit }: WantedColumns,
): Lacking | undefined {
  const { source, sample } = header;
  const [isEmpty, matched] = [header.names.length === 0, countNames(header.names, names)];
  const at = names.length === 1 ? header.names.findIndex((name) => countNames([name], names) > 0) : -1;
  if (at >= 0 && !sheet.names && unit === undefined && isRecordWith(at, header.names, sample, isFirst))
    return { source, isEmpty, missing: names, unused: undefined };
  if (!isEmpty && matched === names.length) return undefined;
  return {
    source,
    isEmpty,
    missing: names.filter((name) => countNames(header.names, [name]) === 0),
    unused: sureNamesOf(sheet, header, matched)?.filter(
      (name) => name !== '' && countNames(names, [name]) === 0,
    ),
  };
}

/** Reads no row if a wanted column is missing. */
async function readSheet(
  sheet: Sheet,
  path: string,
  wanted: WantedColumns,
  takerOf: TakerOf,
): Promise<Lacking | undefined> {
  const { names, unit, reading, onWarning } = wanted;
  const opened = await openSheet(sheet, path, wanted);
  const { header, top, below, pieces } = opened;
  const { length } = header.names;
  const lacking = lackOf(sheet, opened, wanted);
  if (lacking) return lacking;
  const unitRows = reading && unit === undefined && beginsWithUnits(header, names) ? 1 : 0;
  const taker = takerOf({ ...header, sample: header.sample.slice(unitRows) }, sheet.firstRow + top);
  let number = sheet.firstRow + top + unitRows;
  if (unitRows > 0)
    onWarning?.(`${header.source}: row ${number} is skipped as a row of units or descriptions.`);
  const take = async (rows: readonly Cells[]): Promise<void> => {
    for (const row of rows) {
      const width = widthOf(row);
      number++;
      if (row === unclosed) taker.malformed?.('a quotation mark is never closed', number, row);
      else if (row === noRecord) taker.malformed?.('it is not a valid JSON object', number, row);
      else if (width > length && sheet.name === undefined)
        taker.malformed?.(
          `it has ${width} cells, not ${length} (quote cells that contain the delimiter)`,
          number,
          row,
        );
      else if (width > 0 && !header.names.every((name, index) => name === row[index])) taker.row(row, number);
    }
    await taker.drain?.();
  };
  await take(below.slice(unitRows));
  for await (const rows of pieces) await take(rows);
  const hidden = sheet.hiddenRows?.();
  if (hidden)
    onWarning?.(`${header.source}: hidden rows are read, too (${hidden}). Delete them to leave them out.`);
  return undefined;
}

function missingColumns(path: string, all: readonly Lacking[], { unit }: WantedColumns): Error {
  const [best] = all.toSorted((one, other) => one.missing.length - other.missing.length);
  if (!best || best.isEmpty) return badTable(path, 'it is empty. Pass a table with a header row.');
  const { missing, unused } = best;
  const isUnit = missing.length === 1 && missing[0] === unit;
  return new EngineError(
    `Cannot use ${best.source}: it has no column ${namesInWords(missing)}${isUnit ? ' for the privacy unit' : ''}. ` +
      (unused?.length ? `Its unused columns are ${namesInWords(unused)}. ` : '') +
      (unused ? '' : 'It may lack a header row, or in JSON an object for each row. ') +
      (isUnit
        ? 'Name the column that identifies a person in --privacy, or use unit=row.'
        : 'Check the name, rename the column in the header row, or add it.'),
    { code: isUnit ? 'bad-privacy' : 'bad-data-path', path, columns: missing },
  );
}

async function sheetsOf(file: SourceFile, wanted: WantedColumns): Promise<readonly Sheet[]> {
  if (file.head.length === 0) return [];
  for (const format of [parquetSheets, excelSheets, jsonSheets, csvSheets]) {
    const sheets = await format(file, wanted);
    if (sheets) return sheets;
  }
  throw new LeftOut(
    'it is not a CSV, JSON Lines, Parquet or .xlsx file. Save it as one of these, without a password',
  );
}

async function withHeaders(
  sheets: readonly Sheet[],
  path: string,
  wanted: WantedColumns,
): Promise<readonly HeadedSheet[]> {
  const headed: HeadedSheet[] = [];
  for (const sheet of sheets)
    try {
      headed.push({ sheet, header: (await openSheet(sheet, path, wanted)).header });
    } catch (error) {
      if (!headed.some(({ header }) => countNames(header.names, wanted.names) === wanted.names.length))
        throw error;
      wanted.onWarning?.(
        `${path}: the sheet ${JSON.stringify(sheet.name)} is not read: ${reasonOf(error).reason}.`,
      );
    }
  return headed;
}

async function readSheets(
  file: SourceFile,
  path: string,
  wanted: WantedColumns,
  takerOf: TakerOf,
): Promise<void> {
  const lacking: Lacking[] = [];
  const sheets = await sheetsOf(file, wanted);
  const chosen =
    sheets.length > 1 && !wanted.everySheet
      ? chooseSheets(path, await withHeaders(sheets, path, wanted), wanted)
      : [];
  for (const sheet of chosen.length > 0 ? chosen : sheets) {
    const lack = await readSheet(sheet, path, wanted, takerOf);
    if (lack) lacking.push(lack);
  }
  if (file.text?.guess) wanted.onWarning?.(guessInWords(path, file.text.guess));
  if (!wanted.everySheet && lacking.length === sheets.length) throw missingColumns(path, lacking, wanted);
}

async function readFile(path: string | Buffer, wanted: WantedColumns, takerOf: TakerOf): Promise<void> {
  const name = path.toString();
  try {
    await withSource(path, (file) => readSheets(file, name, wanted, takerOf));
  } catch (error) {
    if (error instanceof TakerFailed) throw error.cause;
    if (error instanceof EngineError) throw error;
    throw badTable(name, error instanceof WithoutUnit ? error.message : `${reasonOf(error).reason}.`, error);
  }
}

/** Spreadsheets that cannot be read are among them, so that they are refused and not overlooked. */
export const tableName: RegExp = /\.(csv|tsv|tab|parquet|pq|xls[xmb]?|ods)(\.(gz|zst))?$/i;

const jsonLinesName = /\.(jsonl|ndjson)(\.(gz|zst))?$/i;
const jsonName = /(?<!schema)\.json(\.(gz|zst))?$/i;

/** JSON beside other tables is often their copy, or describes them. */
function findTables(
  paths: readonly string[],
): Readonly<Record<'files' | 'unread', readonly (string | Buffer)[]>> {
  try {
    const named = new Set(paths.flatMap(namedBy));
    const all = findFiles(paths).files.filter(isFilePath);
    const pattern = [tableName, jsonLinesName, jsonName].find((each) =>
      all.some((file) => each.test(String(file))),
    );
    const isRead = (file: string | Buffer): boolean =>
      named.has(String(file)) || !!pattern?.test(String(file));
    return {
      files: all.filter(isRead),
      unread: all.filter((file) => !isRead(file) && jsonLinesName.test(String(file))),
    };
  } catch (error) {
    throw engineErrorOf(error);
  }
}

/** The files that `paths` name, and those with a table's extension in their folders. */
export function tableFilesIn(paths: readonly string[]): readonly (string | Buffer)[] {
  return findTables(paths).files;
}

/**
 * Reads each file's table; of a workbook, the sheets of `chooseSheets`. Throws `EngineError`
 * `bad-data-path`, or `bad-privacy` if only the column of the privacy unit is missing.
 */
export async function readRows(
  paths: readonly string[],
  wanted: WantedColumns,
  takerOf: TakerOf,
): Promise<void> {
  const { files, unread } = findTables(paths);
  if (files.length === 0)
    throw badTable(
      paths.join(', '),
      'no table found. Pass CSV, JSON Lines, Parquet or .xlsx files, or a folder of them.',
    );
  if (unread.length > 0)
    wanted.onWarning?.(
      `JSON Lines files beside other tables are not read: ${namesInWords(unread.map(String))}. To add one, name it in --data.`,
    );
  for (const file of files) await readFile(file, wanted, takerOf);
}
