/**
 * The rows of a table, a piece of it at a time. A quotation mark that nobody closes would make one row of all that
 * follows. So where a row has several lines and a quotation mark too many, and the next line looks like a row of its
 * own, only the first line is broken.
 */
import Papa from 'papaparse';
import { rowCharactersMax, tablePieceBytes } from '../defaults.ts';
import { LeftOut, WithoutUnit } from '../errors.ts';
import type { TextContent } from '../source/source-file.ts';
import { delimiterOf, type Row, type TableOptions } from './table-delimiter.ts';

/** Stands for a row with a quotation mark that is never closed. */
export const unclosed: Row = [];

/** The first line of some files, which is for Excel. */
export const excelDelimiter = /^"?sep=([\t;,|])"?\n/i;

interface Parsed {
  readonly data: readonly Row[];
  readonly errors: readonly { readonly code: string }[];
  /** Where the first row begins that may go on. */
  readonly meta: { readonly cursor: number };
}

/** Ids are numbers, or are quoted, in all rows. */
const kindOf = (line: string): string => line.slice(0, 1).replace(/\d/, '0').replace(/\p{L}/u, 'a');

/** A long text may have a line that looks like a row, but not so many. */
const linesLikeRows = 5;

const runawayRow = (): WithoutUnit =>
  new WithoutUnit(
    'cannot assign rows to privacy units: an unclosed or unescaped quotation mark merges several lines ' +
      'into one row. Save the table again with a spreadsheet or a CSV library.',
  );

class RowParser {
  readonly #delimiter: string;
  readonly #isPrivate: boolean;
  /** Cells in the row before. */
  #count = 0;

  constructor(delimiter: string, isPrivate = false) {
    this.#isPrivate = isPrivate;
    this.#delimiter = delimiter;
  }

  /** The rows that are whole, or all, and where the rest begins. */
  parse(text: string, isLast: boolean): { readonly rows: readonly Row[]; readonly end: number } {
    const { data, errors, meta } = this.#parse(text, isLast);
    const isLong = !isLast && text.length - meta.cursor > tablePieceBytes;
    if (errors.length > 0 || isLong) return this.#parseEach(text, isLast);
    this.#remember(data);
    return { rows: data, end: meta.cursor };
  }

  #remember(rows: readonly Row[]): void {
    this.#count = rows.findLast((row) => row.length > 1 || row[0]?.trim())?.length ?? this.#count;
  }

  /** Whether only the first line of a text is a broken row: the next ones look like rows. */
  #isBroken(text: string, linesAfter: number): boolean {
    const lines = text.split('\n', linesAfter + 2).slice(1, linesAfter + 1);
    return (
      lines.length === linesAfter &&
      lines.every(
        (line) =>
          line !== '' &&
          (this.#count === 1 || kindOf(line) === kindOf(text)) &&
          this.#parse(line, true).data[0]?.length === this.#count,
      )
    );
  }

  /** Some programs write `1,"Yes" she said` as it is. */
  #lineAsRow(line: string): Row {
    const cells = line.split(this.#delimiter);
    const isClosed = !line.includes('\n') && line.split('"').length % 2 === 1;
    return isClosed && cells.length === this.#count ? cells : unclosed;
  }

  #parse(text: string, isLast: boolean, step?: (row: Parsed, parser: Papa.Parser) => void): Parsed {
    const parser = new Papa.Parser({
      delimiter: this.#delimiter,
      newline: '\n',
      ...(step && { step: (row: unknown) => step(row as Parsed, parser) }),
    });
    return parser.parse(text, 0, !isLast) as Parsed;
  }

  /** One row after another, beginning anew behind each broken line. */
  #parseEach(text: string, isLast: boolean): { readonly rows: readonly Row[]; readonly end: number } {
    const rows: Row[] = [];
    let end = 0;
    const takeLine = (): void => {
      const start = end;
      end = text.indexOf('\n', start) + 1;
      rows.push(this.#lineAsRow(text.slice(start, end - 1)));
    };
    for (let start = -1; start < end;) {
      start = end;
      this.#parse(text.slice(start), isLast, ({ data, errors, meta }, parser) => {
        const written = text.slice(end, start + meta.cursor);
        const isOpen = errors.some(({ code }) => code === 'MissingQuotes');
        // In a table of one column, each line looks like a row.
        if ((isOpen || (errors.length > 0 && this.#count > 1)) && this.#isBroken(written, 1)) {
          takeLine();
          parser.abort();
          return;
        }
        if (this.#isPrivate && errors.length > 0 && written.trimEnd().includes('\n')) throw runawayRow();
        const last = isOpen ? this.#lineAsRow(written.trimEnd()) : unclosed;
        rows.push(...(last === unclosed ? data : [last]));
        this.#remember(data);
        end = start + meta.cursor;
      });
      const isLong = !isLast && start === end && text.length - end > tablePieceBytes;
      if (isLong && this.#isBroken(text.slice(end), linesLikeRows)) takeLine();
    }
    return { rows, end };
  }
}

/** Throws `LeftOut` for a row without end, and `WithoutUnit` for a private one that may contain others. */
export async function* rowsIn(
  { beginning, chunks }: TextContent,
  options: TableOptions = {},
): AsyncGenerator<readonly Row[]> {
  const [excel = '', named] = excelDelimiter.exec(beginning) ?? [];
  const parser = new RowParser(
    named ?? options.delimiter ?? delimiterOf(beginning, options),
    options.isPrivate,
  );
  const decoder = new TextDecoder();
  let start = excel.length;
  let rest = '';
  let wanted = tablePieceBytes;
  for await (const chunk of chunks()) {
    rest += decoder.decode(chunk, { stream: true });
    if (rest.length > rowCharactersMax)
      throw new LeftOut('an unterminated row: a quotation mark is never closed');
    if (rest.length < wanted) continue;
    const { rows, end } = parser.parse(rest.slice(start), false);
    yield rows;
    rest = rest.slice(start + end);
    start = 0;
    wanted = Math.max(tablePieceBytes, 2 * rest.length);
  }
  yield parser.parse(rest.slice(start) + decoder.decode(), true).rows;
}
