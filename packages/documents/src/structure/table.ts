/** Makes rows that name their columns, one at a time. Cells that only lay out a page pass their blocks on. */
import { type Block, rowOf } from '../content/blocks.ts';
import { headsCredentials } from '../secrets/listed.ts';
import { dataRowCharactersMax, labelCharactersMax, repeatsMax } from './defaults.ts';
import type { Role } from './role.ts';

export type Sink = (block: Block, isBold?: boolean) => void;

interface Cell {
  readonly column: number;
  readonly columns: number;
  readonly lastRow: number;
  readonly isHeader: boolean;
  readonly blocks: Block[];
  isBold: boolean;
  text: string;
}

type Row = readonly Cell[];

const headerRowsMax = 3;
const spanOf = (count = 1): number => Math.min(Math.max(Math.trunc(count) || 1, 1), repeatsMax);
const isNumber = ({ text }: Cell): boolean => /^\P{L}{0,3}\p{N}/u.test(text);
const isShort = ({ text }: Cell): boolean => text.length <= labelCharactersMax;
const isLabel = (cell: Cell): boolean => !isNumber(cell) && /^.{0,39}[^:.]$/.test(cell.text);

/** A page's column has sections and tables of its own. */
const isColumn = ({ blocks }: Cell): boolean =>
  blocks.length > 1 && blocks.some(({ kind }) => kind === 'heading' || kind === 'row' || kind === 'code');
const isMenu = ({ blocks }: Cell): boolean => blocks.every(({ kind }) => kind === 'aside');

export class Table {
  readonly #role: Role;
  readonly #sink: Sink;
  /** By column. */
  #headers: string[][] = [];
  /** Header rows that no data has followed. */
  #unused: Row[] = [];
  /** Is a header if numbers follow. */
  #candidate: Row | undefined;
  #hasData = false;
  #above = new Map<number, Cell>();
  #cells: Cell[] = [];
  #cell: Cell | undefined;
  #row = { index: 0, column: 0, size: 0, isHeader: false };

  constructor(role: Role, sink: Sink) {
    this.#role = role;
    this.#sink = sink;
  }

  /** Returns what ends it. */
  beginRow({ isHeader = false, columns }: Role): () => void {
    this.#endRow();
    this.#row = { index: this.#row.index + 1, column: columns ? spanOf(columns) : 0, size: 0, isHeader };
    return () => this.#endRow();
  }

  /** Returns what ends it. */
  beginCell({ columns, rows, isMerged, isHeader }: Role): (() => void) | undefined {
    if (this.#role.isLayout || !this.#fits(1)) return undefined;
    this.#repeatSpanning();
    const { column, index } = this.#row;
    const above = isMerged ? this.#above.get(column) : undefined;
    this.#cell = {
      column,
      columns: spanOf(columns),
      lastRow: index + spanOf(rows) - 1,
      isHeader: isHeader || this.#row.isHeader,
      blocks: [],
      isBold: true,
      text: above && isShort(above) ? above.text : '',
    };
    this.#place(this.#cell);
    return () => {
      this.#cell = undefined;
    };
  }

  add(block: Block, isBold = false): void {
    const cell = this.#cell;
    if (!cell || !this.#fits(block.text.length)) return void this.#sink(block);
    for (const line of block.text.split('\n')) {
      const isListed =
        block.kind === 'item' ? /[\p{L}\p{N}]$/u.test(cell.text) : /\d\d/.test(cell.text.slice(-1) + line[0]);
      cell.text += `${isListed ? ',' : ''}${cell.text && ' '}${line}`;
    }
    cell.blocks.push(block);
    cell.isBold &&= isBold;
  }

  end(): void {
    this.#endRow();
    this.#release();
  }

  #place(cell: Cell): void {
    this.#cells.push(cell);
    this.#row.column += cell.columns;
  }

  #repeatSpanning(): void {
    for (;;) {
      const cell = this.#above.get(this.#row.column);
      if (!cell || cell.lastRow < this.#row.index) return;
      this.#place({ ...cell, blocks: [], text: isShort(cell) ? cell.text : '' });
    }
  }

  #fits(characters: number): boolean {
    this.#row.size += characters;
    if (this.#row.size <= dataRowCharactersMax) return true;
    this.#passOn(this.#cells.splice(0));
    return false;
  }

  #endRow(): void {
    if (this.#cells.length === 0) return;
    this.#repeatSpanning();
    const row = this.#cells.splice(0);
    this.#cell = undefined;
    this.#above = new Map(row.map((cell) => [cell.column, cell]));
    const filled = row.filter(({ text }) => text);
    if (filled.length === 0) return;
    if (this.#candidate && filled.some(isNumber)) this.#addHeader(this.#candidate);
    else if (this.#candidate) this.#release();
    const isFirst = !this.#hasData && this.#headers.length === 0;
    const hasLabels =
      isFirst &&
      row.length > 2 &&
      (row.every(isLabel) || (!row[0]?.text && filled.length === row.length - 1 && row.every(isShort)));
    if (row.length === 1) this.#passOn(row, true);
    else if (this.#isHeader(filled, isFirst) || (hasLabels && this.#role.isHeader)) this.#addHeader(filled);
    else if (this.#isLayout(filled)) this.#passOn(row);
    else if (hasLabels) this.#candidate = filled;
    else this.#addData(filled);
  }

  #isHeader(row: Row, isFirst: boolean): boolean {
    if (!row.every(isShort) || this.#unused.length >= headerRowsMax) return false;
    if (row.length === 1 && (!isFirst || row[0]?.column === 0)) return false;
    if (isFirst && headsCredentials(row)) return true;
    const isUnderSpan = this.#unused.at(-1)?.some(({ columns }) => columns > 1);
    if (isFirst || isUnderSpan)
      return row.every(({ isHeader, isBold }) => isHeader || (isBold && row.length > 1));
    return row.every((cell) => cell.isHeader && !isNumber(cell));
  }

  #isLayout(row: Row): boolean {
    if (this.#headers.length > 0 && row.length > 1) return false;
    if (row.some(isColumn)) return true;
    const isMenuBeside = (row.every(isShort) ? row.slice(0, 1) : row).some(
      (cell) => cell.blocks.length > 1 && isMenu(cell),
    );
    return (
      this.#headers.length === 0 &&
      (row.length === 1 || row.every(isMenu) || isMenuBeside || !row.some(isShort))
    );
  }

  #addHeader(row: Row): void {
    if (this.#unused.length === 0) this.#headers = [];
    this.#candidate = undefined;
    this.#unused.push(row);
    for (const { column, columns, text } of row)
      for (let at = column; at < column + columns; at++)
        this.#headers[at] = [...new Set(this.#headers[at]).add(text.replace(/:$/, ''))];
  }

  #addData(row: Row): void {
    this.#hasData = true;
    this.#unused = [];
    const texts = row.map(({ text }) => text);
    const headers = row.map(({ column, columns }) => {
      const names = [
        ...new Set(this.#headers.slice(column, column + columns).flatMap((all) => all.join(' '))),
      ];
      return names.length > 2 ? `${names[0]} – ${names.at(-1)}` : names.join(', ');
    });
    const [key = '', ...values] = texts;
    const isPair = this.#headers.length === 0 && values.length === 1;
    for (const block of isPair ? rowOf([key.replace(/:$/, '')], values) : rowOf(headers, texts))
      this.#sink(block);
  }

  #passOn(row: Row, mayPrecedeData = false): void {
    if (!mayPrecedeData) this.#release();
    for (const { blocks } of row) for (const block of blocks) this.#sink(block);
  }

  /** Rows that named no columns are data themselves. */
  #release(): void {
    const rows = this.#candidate ? [this.#candidate] : this.#unused;
    this.#hasData ||= rows.length > 0;
    [this.#candidate, this.#unused] = [undefined, []];
    for (const row of rows)
      this.#sink({ kind: row.every(isMenu) ? 'aside' : 'row', text: row.map(({ text }) => text).join('; ') });
  }
}
