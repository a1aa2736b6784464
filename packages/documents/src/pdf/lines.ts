/** Runs to lines. A table's row counts as one line. Distances are in font sizes. */
import { rowOf } from '../content/blocks.ts';
import { headsCredentials } from '../secrets/listed.ts';
import type { Span } from './canvas.ts';
import { chunksOf, gapBetween, merged, shareBaseline } from './runs.ts';
import { unwrapped } from './unwrap.ts';

export interface Line extends Span {
  readonly isRow?: boolean;
}

/** From the first baseline, `y`, to the last. */
interface Cell extends Span {
  readonly bottom: number;
  readonly runCount: number;
}

export const drawnBullet: RegExp = /^[•◦▪▫■□●○‣⁃▶►➢✓・\p{Co}] ?/u;
export const bullet: RegExp = new RegExp(`${drawnBullet.source}|^[-–*∗·\ufffd] `, 'u');
export const numbering: RegExp = /^(?:\(?(\p{Nd}{1,3})[.)]|\(?(?:[a-z]|[ivx]{2,4})\)|[a-z]\.) /u;
export const dotLeader: RegExp = /(?:[.·…] ?){4}(?:\d{1,4}|[ivxl]{1,6})(?:, \d{1,4}){0,9}$/;

/** More are a column of the page. */
const cellLinesMax = 12;
const cellLeadingMax = 1.7;
const rowDistanceMax = 3.5;

const isLabel = ({ text }: Span): boolean =>
  /^(\[\w+\]|\p{No}+)$/u.test(text) || !`${text} `.replace(bullet, '').replace(numbering, '');
const joined = (spans: readonly Span[]): Span => merged(spans, spans.map(({ text }) => text).join(' '));
const runCountOf = (cells: readonly Cell[]): number => cells.reduce((sum, { runCount }) => sum + runCount, 0);

function cellAt(runs: readonly Span[], start: number, leftMin: number): Cell {
  const isBelow = (last: Span, next: Span): boolean =>
    next.left > leftMin &&
    gapBetween(last, next) < 0 &&
    next.y > last.y &&
    next.y - last.y < cellLeadingMax * last.size;
  const [lines = []] = chunksOf(runs.slice(start, start + cellLinesMax), isBelow);
  const [first, last] = [lines[0], lines.at(-1)] as [Span, Span];
  return {
    ...merged(lines, unwrapped(lines.map(({ text }) => text))),
    y: first.y,
    bottom: last.y,
    runCount: lines.length,
  };
}

/** Cells side by side, aligned at the top or in the middle. */
function rowAt(runs: readonly Span[], start: number): Cell[] {
  const cells: Cell[] = [];
  for (let at = start; at < runs.length;) {
    const last = cells.at(-1);
    const cell = cellAt(runs, at, last?.right ?? -Infinity);
    const isLevel =
      last &&
      (shareBaseline(last, cell) || Math.abs(last.y + last.bottom - cell.y - cell.bottom) < cell.size);
    if (last && !(isLevel && cell.left > last.right)) break;
    cells.push(cell);
    at += cell.runCount;
  }
  if (cells.length < 2 || (cells.length === 2 && isLabel(cells[0] as Cell))) return [];
  const { text, isMonospaced } = joined(cells);
  return isMonospaced || dotLeader.test(text) ? [] : cells;
}

/** The cells under each of the first row's, if they keep to its columns. */
function inColumns(row: readonly Cell[], first: readonly Cell[]): string[] | undefined {
  const columns = row.map((cell, at) => {
    const gaps = first.map((above) => gapBetween(above, cell));
    if (gaps.filter((gap) => gap < 0).length > 1) return -1;
    return row.length === first.length ? at : gaps.indexOf(Math.min(...gaps));
  });
  if (columns.some((column, at) => column <= (columns[at - 1] ?? -1))) return undefined;
  return first.map((_, column) => row[columns.indexOf(column)]?.text ?? '');
}

function tableAt(runs: readonly Span[], start: number): Cell[][] {
  const rows: Cell[][] = [];
  for (let at = start; ;) {
    const row = rowAt(runs, at);
    const [cell, above] = [row[0], rows.at(-1) ?? row];
    const isNear = ({ bottom, size }: Cell): boolean =>
      row.some(
        (next) =>
          Math.abs(next.y - bottom) < rowDistanceMax * size && Math.abs(next.size - size) < 0.12 * size,
      );
    if (!cell || (rows[0] && !(above.some(isNear) && inColumns(row, rows[0]))))
      return rows.length > 1 ? rows : [];
    rows.push(row);
    at += runCountOf(row);
  }
}

/** The first row names the columns if it names a credential, if it alone is bold, or if it alone lacks numbers. */
function linesOfTable(rows: readonly Cell[][]): Line[] {
  const [first = [], ...rest] = rows;
  const isBold = (row: Cell[]): boolean => row.every((cell) => cell.isBold);
  const lacksNumbers = (row: Cell[]): boolean => !row.some(({ text }) => /\p{Nd}/u.test(text));
  const hasHeaders =
    headsCredentials(first) ||
    (isBold(first) && !rest.every(isBold)) ||
    (first.length > 2 && lacksNumbers(first) && !rest.some(lacksNumbers));
  const headers = hasHeaders ? first.map(({ text }) => text.replace(/:$/, '')) : [];
  return (hasHeaders ? rest : rows).flatMap((row) =>
    rowOf(headers, inColumns(row, first) ?? row.map(({ text }) => text)).map(({ text }) => ({
      ...merged(row, text),
      isRow: true,
    })),
  );
}

export function linesOf(runs: readonly Span[]): Line[] {
  const parts: Line[] = [];
  for (let at = 0; at < runs.length;) {
    const run = runs[at] as Span;
    const table = at > 0 && shareBaseline(runs[at - 1] as Span, run) ? [] : tableAt(runs, at);
    parts.push(...(table.length > 0 ? linesOfTable(table) : [run]));
    at += runCountOf(table.flat()) || 1;
  }
  return chunksOf(parts, (last, next) => !last.isRow && !next.isRow && shareBaseline(last, next)).map(
    (line) => (line.length > 1 ? joined(line) : (line[0] as Line)),
  );
}
