/**
 * The delimiter of a table, from its beginning. Papa Parse's guess is right where all rows have equally many cells. One
 * title or one short row makes it fall back to the comma, so then each delimiter is judged by the table that it yields.
 */
import Papa from 'papaparse';
import { isConversationColumn } from '../conversations/conversation.ts';
import { headerRowMax } from '../defaults.ts';
import { isTextName } from './field-names.ts';

export type Row = readonly string[];

export const delimiters: readonly string[] = ['\t', ';', ',', '|'];

export interface TableOptions {
  /** Columns that people named. */
  readonly fields?: readonly string[];
  /** Whether no row may change how the others are read. */
  readonly isPrivate?: boolean;
  /** Where it is known. */
  readonly delimiter?: string;
}

/** In no text, so that each line is one cell. */
const none = '\0';

/** How many cells most rows have. */
export function usualWidth(rows: readonly Row[]): number {
  const counts = Map.groupBy(
    rows.filter((row) => row.length > 0),
    (row) => row.length,
  );
  const [most] = [...counts].sort(([, one], [, other]) => other.length - one.length);
  return most?.[0] ?? 0;
}

const firstRows = (beginning: string, delimiter: string, count: number): readonly Row[] =>
  Papa.parse<string[]>(beginning, { delimiter, preview: count, skipEmptyLines: 'greedy' }).data;

function hasKnownName(row: Row, fields: readonly string[]): boolean {
  const names = row.map((cell) => cell.replaceAll('"', '').trim().toLowerCase());
  return names.some(
    (name) =>
      isTextName(name) || isConversationColumn(name) || fields.some((field) => field.toLowerCase() === name),
  );
}

/** The one sign that cuts a line into names of columns, so that no row below has a say. */
function delimiterAmongNames(header: string, fields: readonly string[]): string | undefined {
  const [only, other] = delimiters.filter((delimiter) => header.includes(delimiter));
  if (only === undefined || other !== undefined) return undefined;
  return hasKnownName(header.split(only), fields) ? only : undefined;
}

/** The table that one delimiter yields. */
interface Candidate {
  readonly delimiter: string;
  readonly top: Row;
  readonly hasKnownName: boolean;
  /** Whether the top row looks like names of columns, known or not. */
  readonly hasNames: boolean;
  /** Of the rows from the top on, the share that is as wide as the top. */
  readonly evenShare: number;
}

const isLikeName = (cell: string): boolean => cell.length <= 40 && /^[^\t;,|]*\p{L}[^\t;,|]*$/u.test(cell);

function candidateOf(beginning: string, delimiter: string, fields: readonly string[]): Candidate | undefined {
  const rows = firstRows(beginning, delimiter, 3 * headerRowMax);
  const first = rows.slice(0, headerRowMax);
  const width = usualWidth(rows.filter((row) => row.length > 1));
  const named = first.find((row) => row.length > 1 && hasKnownName(row, fields));
  const top = named ?? first.find((row) => row.length === width);
  if (!top) return undefined;
  const table = rows.slice(rows.indexOf(top));
  const even = table.filter((row) => row.length === top.length);
  const evenShare = even.length / table.length;
  const hasNames =
    named !== undefined || top.every((cell, index) => isLikeName(cell) || (index === 0 && !cell));
  const isProse = !hasNames && even.every((row) => row[1]?.startsWith(' '));
  if (!named && (isProse || even.length < 2 || evenShare <= 0.5)) return undefined;
  return { delimiter, top, hasKnownName: named !== undefined, hasNames, evenShare };
}

const bestFirst = (one: Candidate, other: Candidate): number =>
  Number(other.hasKnownName) - Number(one.hasKnownName) ||
  Number(other.hasNames) - Number(one.hasNames) ||
  other.evenShare - one.evenShare ||
  other.top.length - one.top.length;

/** The sign between the cells, with the space that stands between it and quoted ones. */
export function delimiterOf(written: string, { fields = [], isPrivate }: TableOptions): string {
  const beginning = written.replace(/^[^\S\n]*\n/gm, '');
  const lines = beginning.split('\n', headerRowMax);
  const [first = ''] = lines;
  if (isTextName(first)) return none;
  const withSpace = (delimiter: string, header: string): string =>
    header.includes(`${delimiter} `) && beginning.includes(`${delimiter} "`) ? `${delimiter} ` : delimiter;

  const amongNames = isPrivate ? delimiterAmongNames(first, fields) : undefined;
  if (amongNames !== undefined) return withSpace(amongNames, first);

  const guess = Papa.parse(beginning, {
    preview: 1,
    delimitersToGuess: [...delimiters],
    skipEmptyLines: true,
  }).meta.delimiter;
  const widths = new Set(firstRows(beginning, guess, headerRowMax).map((row) => row.length));
  if (widths.size === 1 && !widths.has(1)) return withSpace(guess, first);

  const [best] = delimiters.flatMap((each) => candidateOf(beginning, each, fields) ?? []).sort(bestFirst);
  if (!best?.hasNames && lines.some((line) => hasKnownName([line], fields))) return none;
  return best ? withSpace(best.delimiter, best.top.join(best.delimiter)) : withSpace(guess, first);
}
