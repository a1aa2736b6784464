/** What interrupts the text at a page's top and bottom: running headers, page numbers and footnotes. */
import type { Line } from './lines.ts';
import { chunksOf } from './runs.ts';

const pageNumber = /^[-–— ]*(\p{Nd}{1,3}( ?\/ ?\p{Nd}+)?|[ivx]{1,5}|Page \d+ of \d+)[-–— ]*$/u;
/** Some fonts map their superscripts to plain digits. */
const noteMark = /^(\d?\p{No}{1,3}|\d{1,2}(?=\p{Lu}[\p{L} ]))/u;
/** Not the exponent of a unit or of ten. */
const noteReference =
  / ?(?<!\b(?:[ck]?m|10)|\p{No})(?:(?:(?<=[.,:] ?)\d)?\p{No}+|(?<=(?:\p{Ll}{3}|\) ?)\. ?)\d{1,2}(?=$| \p{Lu}))/gu;
/** Odd and even pages may differ, and a chapter's first page may have no header. */
const runningShareMin = 0.3;

/** Up to two lines at either end that stand apart. */
function edgesOf(page: readonly Line[], bodySize: number): Line[] {
  const groups = chunksOf(
    page.toSorted((a, b) => a.y - b.y),
    (last, next) => next.y - last.y < 1.7 * Math.min(last.size, next.size),
  );
  const edges = groups.length > 1 ? [groups[0] ?? [], groups.at(-1) ?? []] : [];
  return edges
    .flatMap((lines) => (lines.length > 2 ? [] : lines))
    .filter(({ size, isRow }) => !isRow && size < 1.15 * bodySize);
}

/** Lines at a height where most repeat a text or count the pages. */
export function runningLinesOf(pages: readonly Line[][], bodySize: number): Set<Line> {
  const edges = pages.flatMap((lines, page) =>
    edgesOf(lines, bodySize).map((line) => {
      const numbers = /\p{STerm}$/u.test(line.text) ? [] : (line.text.match(/\d+/g) ?? []);
      return { line, signs: [line.text, ...new Set(numbers.map((number) => Number(number) - page))] };
    }),
  );
  const running = [...Map.groupBy(edges, ({ line }) => Math.round(line.y)).values()].flatMap((level) => {
    const seen = Map.groupBy(
      level.flatMap(({ signs }) => signs),
      (sign) => sign,
    );
    const repeated = level.filter(({ signs }) => signs.some((sign) => seen.get(sign)?.length !== 1));
    if (repeated.length < runningShareMin * pages.length)
      return level.filter(({ line }) => pageNumber.test(line.text));
    return repeated.length > 0.5 * level.length ? level : repeated;
  });
  return new Set(running.map(({ line }) => line));
}

/** Separates the small print at a page's end that begins with a mark, and removes the marks that refer to it. */
export function splitFootnotes(page: readonly Line[], bodySize: number): { body: Line[]; notes: Line[][] } {
  const markOf = ({ text }: Line): string | undefined => noteMark.exec(text)?.[0];
  const lastOfBody = page.findLastIndex(({ size }) => size > 0.95 * bodySize);
  const start = page.findIndex((line, at) => at > lastOfBody && markOf(line));
  if (start < 0) return { body: [...page], notes: [] };
  const marks = new Set(page.slice(start).map(markOf));
  const unmarked = (lines: readonly Line[], pattern: RegExp): Line[] =>
    lines
      .map((line) => ({
        ...line,
        text: line.text.replace(pattern, (mark) => (marks.has(mark.trim()) ? '' : mark)).trim(),
      }))
      .filter(({ text }) => text);
  const notes = chunksOf(page.slice(start), (_, next) => !markOf(next));
  return {
    body: unmarked(page.slice(0, start), noteReference),
    notes: notes.map((note) => unmarked(note, noteMark)),
  };
}
