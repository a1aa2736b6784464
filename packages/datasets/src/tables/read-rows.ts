/** The rows of the tables at some paths, in any format, under their headers. */
import { basename } from 'node:path';
import { EngineError, namesInWords } from '@murmuration/base';
import { sampledRecords, tableHeaderRowMax } from '../defaults.ts';
import { usualWidth } from '../documents/formats/table-delimiter.ts';
import { unclosed } from '../documents/formats/table-rows.ts';
import { findFiles, namedBy } from '../documents/selection/find-files.ts';
import { DiskFile } from '../documents/source/disk-file.ts';
import { type SourceFile, sourceOf } from '../documents/source/source-file.ts';
import { unpack } from '../documents/source/unpack.ts';
import { engineErrorOf, LeftOut, reasonOf, TakerFailed, WithoutUnit } from '../errors.ts';
import { boundOf, type Cell, type DecimalMark, decimalMarkOf, isMissing, numberOf } from './cells.ts';
import { chooseSheets, type HeadedSheet } from './choose-sheets.ts';
import { csvSheets } from './csv-sheets.ts';
import { excelSheets } from './excel-sheets.ts';
import { parquetSheets } from './parquet-sheets.ts';
import { type Cells, columnKeyOf, countNames, type Sheet, type WantedColumns } from './sheet.ts';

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
  malformed(problem: string, number: number, cells: Cells): void;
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
  const top = headerIndexOf(first, wanted);
  const below = first.slice(top + 1);
  const source = sheet.name === undefined ? path : `${path}, sheet ${JSON.stringify(sheet.name)}`;
  const header = headerOf(source, first[top] ?? [], wanted.unit === undefined ? below : [], sheet.mark);
  return { header: { ...header, sample: below.slice(0, sampledRecords) }, top, below, pieces };
}

/** Returns the header instead of reading on, if that lacks a wanted column. */
async function readSheet(
  sheet: Sheet,
  path: string,
  wanted: WantedColumns,
  takerOf: TakerOf,
): Promise<TableHeader | undefined> {
  const { names, unit, reading, onWarning } = wanted;
  const { header, top, below, pieces } = await openSheet(sheet, path, wanted);
  const { length } = header.names;
  if (length === 0 || countNames(header.names, names) < names.length) return header;
  const unitRows = reading && unit === undefined && beginsWithUnits(header, names) ? 1 : 0;
  const taker = takerOf({ ...header, sample: header.sample.slice(unitRows) }, sheet.firstRow + top);
  let number = sheet.firstRow + top + unitRows;
  if (unitRows > 0)
    onWarning?.(`${header.source}: row ${number} is skipped as a row of units or descriptions.`);
  const take = async (rows: readonly Cells[]): Promise<void> => {
    for (const row of rows) {
      const width = widthOf(row);
      number++;
      if (row === unclosed) taker.malformed('a quotation mark is never closed', number, row);
      else if (width > length && sheet.name === undefined)
        taker.malformed(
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

function missingColumns(
  path: string,
  headers: readonly TableHeader[],
  { names, unit }: WantedColumns,
): Error {
  const [best] = headers.toSorted(
    (one, other) => countNames(other.names, names) - countNames(one.names, names),
  );
  if (!best?.names.length) return badTable(path, 'it is empty. Pass a table with a header row.');
  const missing = names.filter((name) => countNames(best.names, [name]) === 0);
  const others = best.names.filter((name) => name !== '' && countNames(names, [name]) === 0);
  const isUnit = missing.length === 1 && missing[0] === unit;
  return new EngineError(
    `Cannot use ${best.source}: it has no column ${namesInWords(missing)}${isUnit ? ' for the privacy unit' : ''}. ` +
      (others.length > 0 ? `Its unused columns are ${namesInWords(others)}. ` : '') +
      (isUnit
        ? 'Name the column that identifies a person in --privacy, or use unit=row.'
        : 'Check the name, rename the column in the header row, or add it.'),
    { code: isUnit ? 'bad-privacy' : 'bad-data-path', path, columns: missing },
  );
}

async function sheetsOf(file: SourceFile, wanted: WantedColumns): Promise<readonly Sheet[]> {
  if (file.head.length === 0) return [];
  for (const format of [parquetSheets, excelSheets, csvSheets]) {
    const sheets = await format(file, wanted);
    if (sheets) return sheets;
  }
  throw new LeftOut('it is not a CSV, Parquet or .xlsx file. Save it as one of these, without a password');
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
      wanted.onWarning?.(`${path}: the sheet ${JSON.stringify(sheet.name)} is not read: ${reasonOf(error)}.`);
    }
  return headed;
}

async function readFile(path: string | Buffer, wanted: WantedColumns, takerOf: TakerOf): Promise<void> {
  const name = path.toString();
  let opened: DiskFile | undefined;
  try {
    const file = new DiskFile(path);
    opened = file;
    const chunks = (start = 0): AsyncIterable<Buffer> => file.chunks(start);
    const source = await sourceOf({ name: basename(name), head: file.head, parts: file, chunks });
    const lacking: TableHeader[] = [];
    const sheets = await sheetsOf(await unpack(source, file.size), wanted);
    const chosen =
      sheets.length > 1 && !wanted.everySheet
        ? chooseSheets(name, await withHeaders(sheets, name, wanted), wanted)
        : [];
    for (const sheet of chosen.length > 0 ? chosen : sheets) {
      const header = await readSheet(sheet, name, wanted, takerOf);
      if (header) lacking.push(header);
    }
    if (!wanted.everySheet && lacking.length === sheets.length) throw missingColumns(name, lacking, wanted);
  } catch (error) {
    if (error instanceof TakerFailed) throw error.cause;
    if (error instanceof EngineError) throw error;
    throw badTable(name, error instanceof WithoutUnit ? error.message : `${reasonOf(error)}.`, error);
  } finally {
    await opened?.close();
  }
}

/** Spreadsheets that cannot be read are among them, so that they are refused and not overlooked. */
export const tableName: RegExp = /\.(csv|tsv|tab|parquet|pq|xls[xmb]?|ods)(\.(gz|zst))?$/i;

/** The files that `paths` name, and those with a table's extension in their folders. */
export function tableFilesIn(paths: readonly string[]): readonly (string | Buffer)[] {
  try {
    const named = new Set(paths.flatMap(namedBy));
    return findFiles(paths)
      .files.filter((file) => typeof file === 'string' || Buffer.isBuffer(file))
      .filter((file) => named.has(file.toString()) || tableName.test(file.toString()));
  } catch (error) {
    throw engineErrorOf(error);
  }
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
  const files = tableFilesIn(paths);
  if (files.length === 0)
    throw badTable(
      paths.join(', '),
      'no table found. Pass CSV, Parquet or .xlsx files, or a folder of them.',
    );
  for (const file of files) await readFile(file, wanted, takerOf);
}
