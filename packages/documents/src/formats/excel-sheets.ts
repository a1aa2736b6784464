/** The worksheets of an `.xlsx` workbook (ECMA-376, part 1, section 18), with the values that Excel last computed. */
import { posix } from 'node:path';
import type { TableReading } from '@murmuration/base';
import { type MarkupHandler, markupParser, parseXml } from '../content/markup-parser.ts';
import { tablePieceBytes } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { SourceFile } from '../source/source-file.ts';
import type { Cells, Sheet, SheetFormat } from './sheet.ts';
import { type Cell, unsavedFormula } from './table-cell.ts';
import { namesInZip, readZip } from './zip-files.ts';

type Attributes = Readonly<Record<string, string>>;

const parts = {
  workbook: 'xl/workbook.xml',
  relations: 'xl/_rels/workbook.xml.rels',
  strings: 'xl/sharedStrings.xml',
  styles: 'xl/styles.xml',
} as const;

/** Excel's own limits. */
const sheetSize = { rows: 1_048_576, columns: 16_384 } as const;

const isSet = (flag: string | undefined): boolean => flag === '1' || flag === 'true';

/** Some programs write `x:row`. */
const localName = (name: string): string => name.slice(name.indexOf(':') + 1);

/** The attributes of each element `name` whose parent is `parent`. */
function elementsIn(xml: string | undefined, parent: string, name: string): readonly Attributes[] {
  const found: Attributes[] = [];
  const open: string[] = [];
  parseXml(xml ?? '', {
    onopentag(tag, attributes) {
      if (localName(tag) === name && open.at(-1) === parent) found.push(attributes);
      open.push(localName(tag));
    },
    onclosetag: () => open.pop(),
  });
  return found;
}

/** Collects the text of each element `item`, without phonetic hints. */
function itemHandler(
  item: string,
  onItem: (text: string, attributes: Attributes, hasFormula: boolean) => void,
): Required<Omit<MarkupHandler, 'oncomment'>> {
  let [text, isValue, isPhonetic, hasFormula] = ['', false, false, false];
  let own: Attributes = {};
  return {
    onopentag(tag, attributes) {
      const name = localName(tag);
      if (name === item) [text, own, hasFormula] = ['', attributes, false];
      hasFormula ||= name === 'f';
      isPhonetic ||= name === 'rPh';
      isValue = (name === 'v' || name === 't') && !isPhonetic;
    },
    ontext(more) {
      if (isValue) text += more;
    },
    onclosetag(tag) {
      const name = localName(tag);
      isValue = false;
      if (name === 'rPh') isPhonetic = false;
      if (name === item) onItem(unescaped(text).trim(), own, hasFormula);
    },
  };
}

const unescaped = (text: string): string =>
  text.replace(/_x([\dA-F]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

const builtInDateFormat = /^(1[4-9]|2[0-27-9]|3[0-6]|4[5-7]|5[0-8])$/;

type TimeStyle = 'date' | 'duration' | undefined;

/** For each cell style, whether it shows a date or a time of day, or elapsed time as in `[h]:mm`. */
function timeStylesIn(styles: string | undefined): readonly TimeStyle[] {
  const codes = new Map(
    elementsIn(styles, 'numFmts', 'numFmt').map((each) => [each.numFmtId, each.formatCode]),
  );
  return elementsIn(styles, 'cellXfs', 'xf').map(({ numFmtId = '' }) => {
    const code = codes.get(numFmtId)?.replace(/"[^"]*"|\[[^\]]*\]|[\\_*]./g, '');
    if (!(code === undefined ? builtInDateFormat.test(numFmtId) : /[ymdhs]/i.test(code))) return undefined;
    return numFmtId === '46' || /\[(h+|m+|s+)\]/i.test(codes.get(numFmtId) ?? '') ? 'duration' : 'date';
  });
}

/** What the cells of all sheets refer to. */
interface Workbook {
  readonly strings: readonly string[];
  readonly timeStyles: readonly TimeStyle[];
}

const dayMs = 86_400_000;
const dayZero = Date.UTC(1899, 11, 30);

function cellOf(text: string, { t = 'n', s }: Attributes, hasFormula: boolean, book: Workbook): Cell {
  if (text === '') return hasFormula && t !== 'str' ? unsavedFormula : '';
  if (t === 's') return book.strings[Number(text)] ?? '';
  if (t === 'b') return text === '1' ? 'true' : 'false';
  if (t !== 'n') return text;
  return book.timeStyles[Number(s)]
    ? (new Date(dayZero + Number(text) * dayMs).toJSON() ?? text)
    : Number(text);
}

/** 0 for `A7`, 26 for `AA7`. */
function columnOf(reference: string): number {
  let column = 0;
  for (let at = 0; reference.charCodeAt(at) >= 65; at++) column = 26 * column + reference.charCodeAt(at) - 64;
  return column - 1;
}

/**
 * Returns a function from each row in turn to the cells that merged ranges bring into it, by column. Only a range's first
 * column is filled: what is merged across columns is a title or a remark.
 */
function mergedCellsIn(xml: string): (row: Cells, number: number) => readonly (readonly [number, Cell])[] {
  const ranges = Map.groupBy(
    xml.matchAll(/<(?:\w+:)?mergeCell\s+ref=["']([A-Z]+)(\d+):[A-Z]+(\d+)/g),
    ([, , first]) => Number(first),
  );
  const open = new Map<number, { readonly cell: Cell; readonly last: number }>();
  return (row, number) => {
    for (const [column, { last }] of open) if (last < number) open.delete(column);
    const cells = Array.from(open, ([column, { cell }]) => [column, cell] as const);
    for (const [, letters = '', , last] of ranges.get(number) ?? []) {
      const cell = row[columnOf(letters)];
      if (cell !== undefined) open.set(columnOf(letters), { cell, last: Number(last) });
    }
    return cells;
  };
}

function withCells(row: Cells, changes: readonly (readonly [number, Cell])[]): Cells {
  if (changes.length === 0 || row.length === 0) return row;
  const cells = [...row];
  for (const [column, cell] of changes) cells[column] = cell;
  return Object.assign(
    Array.from(cells, (cell) => cell ?? ''),
    { stored: row.stored ?? row },
  );
}

/** Is told of a hidden row or column with content. Returns whether to leave it out. */
type LeavesOut = (where: string) => boolean;

function* rowsOf(
  xml: string,
  book: Workbook,
  reading: TableReading,
  onHidden: () => void,
  leavesOut?: LeavesOut,
): Generator<readonly Cells[]> {
  const mergedInto = reading && mergedCellsIn(xml);
  let hours: [number, Cell][] = [];
  let isHidden = false;
  const hiddenColumns = new Uint8Array(sheetSize.columns);
  const leftOut = new Map<number, boolean>();
  let rows: Cells[] = [];
  let row: Cell[] = [];
  let [count, column] = [0, -1];
  const cells = itemHandler('c', (text, attributes, hasFormula) => {
    column = attributes.r ? columnOf(attributes.r) : column + 1;
    if (column >= sheetSize.columns) throw new LeftOut('a damaged workbook: a cell lies outside the sheet');
    const cell = cellOf(text, attributes, hasFormula, book);
    if (cell === '') return;
    if (leavesOut && hiddenColumns[column] && !leftOut.has(column))
      leftOut.set(column, leavesOut(`column ${column + 1}`));
    if (leftOut.get(column)) return;
    while (row.length < column) row.push('');
    row[column] = cell;
    if (book.timeStyles[Number(attributes.s)] === 'duration' && (attributes.t ?? 'n') === 'n' && text !== '')
      hours.push([column, 24 * Number(text)]);
  });
  const parser = markupParser(
    {
      ...cells,
      onopentag(tag, attributes) {
        if (localName(tag) === 'col' && isSet(attributes.hidden))
          hiddenColumns.fill(1, Number(attributes.min) - 1, Number(attributes.max));
        if (localName(tag) !== 'row') return cells.onopentag(tag, attributes);
        const number = Math.min(Number(attributes.r ?? count + 1), sheetSize.rows);
        for (count++; count < number; count++) rows.push([]);
        [row, hours, column] = [[], [], -1];
        isHidden = isSet(attributes.hidden);
      },
      onclosetag(tag) {
        if (localName(tag) !== 'row') return cells.onclosetag(tag);
        if (isHidden && row.length > 0) onHidden();
        if (isHidden && row.length > 0 && leavesOut?.(`row ${count}`)) row = [];
        const timed = withCells(row, hours);
        rows.push(mergedInto ? withCells(timed, mergedInto(timed, count)) : row);
      },
    },
    { xmlMode: true },
  );
  for (let at = 0; at < xml.length; at += tablePieceBytes) {
    parser.write(xml.slice(at, at + tablePieceBytes));
    yield rows;
    rows = [];
  }
}

export const isWorkbook = async (file: SourceFile): Promise<boolean> =>
  (await namesInZip(file)).includes(parts.workbook);

export const excelSheets: SheetFormat = async (file, { reading }) =>
  (await isWorkbook(file)) ? await visibleSheets(file, reading) : undefined;

/** In the order of their tabs. */
export async function visibleSheets(
  file: SourceFile,
  reading: TableReading,
  leavesOut?: LeavesOut,
): Promise<readonly Sheet[]> {
  const shared = await readZip(file, (name) => Object.values<string>(parts).includes(name));
  const strings: string[] = [];
  parseXml(
    shared.get(parts.strings) ?? '',
    itemHandler('si', (text) => strings.push(text)),
  );
  const book = { strings, timeStyles: timeStylesIn(shared.get(parts.styles)) };
  const relations = elementsIn(shared.get(parts.relations), 'Relationships', 'Relationship');
  return elementsIn(shared.get(parts.workbook), 'sheets', 'sheet')
    .filter(({ state = 'visible' }) => state === 'visible')
    .map((sheet): Sheet => {
      const id = Object.entries(sheet).find(([name]) => name.endsWith(':id'))?.[1];
      const path = posix.resolve('/xl', relations.find(({ Id }) => Id === id)?.Target ?? '').slice(1);
      let hidden = 0;
      return {
        name: sheet.name ?? '',
        mark: '.',
        firstRow: 1,
        hiddenRows: () => hidden,
        async *rows() {
          hidden = 0;
          yield* rowsOf(
            (await readZip(file, (name) => name === path)).get(path) ?? '',
            book,
            reading,
            () => hidden++,
            leavesOut,
          );
        },
      };
    });
}
