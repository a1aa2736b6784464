/** The worksheets of an `.xlsx` workbook (ECMA-376, part 1, section 18), with the values that Excel last computed. */
import { posix } from 'node:path';
import { tablePieceBytes } from '../defaults.ts';
import { type MarkupHandler, markupParser, parseXml } from '../documents/formats/markup-parser.ts';
import { namesInZip, readZip } from '../documents/formats/zip-files.ts';
import { LeftOut } from '../errors.ts';
import type { Cell } from './cells.ts';
import type { Cells, Sheet, SheetFormat } from './sheet.ts';

type Attributes = Readonly<Record<string, string>>;

const parts = {
  workbook: 'xl/workbook.xml',
  relations: 'xl/_rels/workbook.xml.rels',
  strings: 'xl/sharedStrings.xml',
  styles: 'xl/styles.xml',
} as const;

/** Excel's own limits. */
const sheetSize = { rows: 1_048_576, columns: 16_384 } as const;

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
): Required<MarkupHandler> {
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

/** For each cell style, whether it shows a date or a time. */
function dateStylesIn(styles: string | undefined): readonly boolean[] {
  const codes = new Map(
    elementsIn(styles, 'numFmts', 'numFmt').map((each) => [each.numFmtId, each.formatCode]),
  );
  return elementsIn(styles, 'cellXfs', 'xf').map(({ numFmtId = '' }) => {
    const code = codes.get(numFmtId)?.replace(/"[^"]*"|\[[^\]]*\]|[\\_*]./g, '');
    return code === undefined ? builtInDateFormat.test(numFmtId) : /[ymdhs]/i.test(code);
  });
}

/** What the cells of all sheets refer to. */
interface Workbook {
  readonly strings: readonly string[];
  readonly dateStyles: readonly boolean[];
}

const dayMs = 86_400_000;
const dayZero = Date.UTC(1899, 11, 30);

function cellOf(text: string, { t = 'n', s }: Attributes, hasFormula: boolean, book: Workbook): Cell {
  // Libraries save formulas without their values, which must not pass as missing.
  if (text === '') return hasFormula && t !== 'str' ? '=(formula without a saved value)' : '';
  if (t === 's') return book.strings[Number(text)] ?? '';
  if (t === 'b') return text === '1' ? 'true' : 'false';
  if (t !== 'n') return text;
  return book.dateStyles[Number(s)]
    ? (new Date(dayZero + Number(text) * dayMs).toJSON() ?? text)
    : Number(text);
}

/** 0 for `A7`, 26 for `AA7`. */
function columnOf(reference: string): number {
  let column = 0;
  for (let at = 0; reference.charCodeAt(at) >= 65; at++) column = 26 * column + reference.charCodeAt(at) - 64;
  return column - 1;
}

function* rowsOf(xml: string, book: Workbook): Generator<readonly Cells[]> {
  let rows: Cells[] = [];
  let row: Cell[] = [];
  let [count, column] = [0, -1];
  const cells = itemHandler('c', (text, attributes, hasFormula) => {
    column = attributes.r ? columnOf(attributes.r) : column + 1;
    if (column >= sheetSize.columns) throw new LeftOut('a damaged workbook: a cell lies outside the sheet');
    const cell = cellOf(text, attributes, hasFormula, book);
    if (cell === '') return;
    while (row.length < column) row.push('');
    row[column] = cell;
  });
  const parser = markupParser(
    {
      ...cells,
      onopentag(tag, attributes) {
        if (localName(tag) !== 'row') return cells.onopentag(tag, attributes);
        const number = Math.min(Number(attributes.r ?? count + 1), sheetSize.rows);
        for (count++; count < number; count++) rows.push([]);
        [row, column] = [[], -1];
      },
      onclosetag(tag) {
        if (localName(tag) === 'row') rows.push(row);
        else cells.onclosetag(tag);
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

/** The visible sheets, in the order of their tabs. */
export const excelSheets: SheetFormat = async (file) => {
  if (!(await namesInZip(file)).includes(parts.workbook)) return undefined;
  const shared = await readZip(file, (name) => Object.values<string>(parts).includes(name));
  const strings: string[] = [];
  parseXml(
    shared.get(parts.strings) ?? '',
    itemHandler('si', (text) => strings.push(text)),
  );
  const book = { strings, dateStyles: dateStylesIn(shared.get(parts.styles)) };
  const relations = elementsIn(shared.get(parts.relations), 'Relationships', 'Relationship');
  return elementsIn(shared.get(parts.workbook), 'sheets', 'sheet')
    .filter(({ state = 'visible' }) => state === 'visible')
    .map((sheet): Sheet => {
      const id = Object.entries(sheet).find(([name]) => name.endsWith(':id'))?.[1];
      const path = posix.resolve('/xl', relations.find(({ Id }) => Id === id)?.Target ?? '').slice(1);
      return {
        name: sheet.name ?? '',
        mark: '.',
        firstRow: 1,
        async *rows() {
          yield* rowsOf((await readZip(file, (name) => name === path)).get(path) ?? '', book);
        },
      };
    });
};
