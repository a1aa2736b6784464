/** The kind of each paragraph, judged by how its type differs from the body's. */
import type { Block } from '../content/blocks.ts';
import { bullet, dotLeader, drawnBullet, type Line, numbering } from './lines.ts';
import { runningLinesOf, splitFootnotes } from './margins.ts';
import { type PlacedLine, paragraphsOf, placed } from './paragraphs.ts';
import { merged, typicalOf } from './runs.ts';
import { unwrapped, vocabularyOf } from './unwrap.ts';

const headingLengthMax = 200;
const headingScaleMin = 1.12;
/** In font sizes, from an item's first line. */
const hangingDistanceMax = 3;
/** An entry of a bibliography, or entries of an index. */
const reference = /^\[\d+\] |^([^,]{1,40}(, \d{1,3})+ ){5}/;

interface Paragraph extends Line {
  readonly kind: Block['kind'];
  readonly page: number;
}

function kindOf({ text, size, isBold, isMonospaced }: Line, bodySize: number): Block['kind'] {
  const isLarge = size > headingScaleMin * bodySize;
  if (isMonospaced && !isLarge && !drawnBullet.test(text)) return 'code';
  if (bullet.test(text)) return 'item';
  if (!/[\p{L}\p{N}]/u.test(text) || reference.test(text)) return 'aside';
  const isTitle = text.length <= headingLengthMax && !/[.。।۔!,;:]$/.test(text);
  if (isTitle && (isLarge || (isBold && size > 0.95 * bodySize))) return 'heading';
  return numbering.test(text) ? 'item' : 'paragraph';
}

/** A paragraph that hangs below an item is part of it, and no lead-in of the next item. */
function withWholeItems(paragraphs: readonly Paragraph[]): Paragraph[] {
  const whole: Paragraph[] = [];
  for (const next of paragraphs) {
    const last = whole.at(-1);
    const isBelowItem = last?.kind === 'item' && next.kind === 'paragraph' && last.page === next.page;
    const indent =
      isBelowItem && next.y - last.y < hangingDistanceMax * last.size
        ? (next.left - last.left) / last.size
        : 0;
    if (last && indent > 0.5 && indent < 2 && !/\p{STerm}$/u.test(last.text) && !/[:：]$/.test(next.text))
      whole.splice(-1, 1, { ...last, y: next.y, text: `${last.text}\n${next.text}` });
    else whole.push(next);
  }
  return whole;
}

/** Headings rank by size, and items by indentation. An asterisk stays, as it may mark a footnote or a product. */
function withLevels(paragraphs: readonly Paragraph[]): Block[] {
  const sizes = [
    ...new Set(paragraphs.flatMap(({ kind, size }) => (kind === 'heading' ? [Math.round(size)] : []))),
  ];
  let indents: number[] = [];
  return paragraphs.map(({ kind, text, size, left }) => {
    indents = indents.filter((indent) => indent < left - 0.7 * size && indent > left - 12 * size);
    if (kind === 'heading')
      return { kind, text, level: Math.min(6, sizes.filter((other) => other >= Math.round(size)).length) };
    if (kind !== 'item') return { kind, text };
    return {
      kind,
      text: text.startsWith('* ') ? text : text.replace(bullet, '').replace(/^\(?(\d+)\) /, '$1. '),
      level: indents.push(left),
    };
  });
}

/** In a table of contents, chapters often lack the dots. */
function withoutContents(lines: readonly PlacedLine[][], pageCount: number): PlacedLine[][] {
  const ends = lines.map((paragraph) => paragraph.at(-1) as PlacedLine);
  const entries = Map.groupBy(
    ends.filter(({ text }) => dotLeader.test(text)),
    ({ page }) => page,
  );
  return lines.filter((_, at) => {
    const { page, text, right } = ends[at] as PlacedLine;
    const listed = entries.get(page) ?? [];
    const numbers = listed.map((entry) => Number(/\d{1,4}$/.exec(entry.text) ?? 0));
    const isContents =
      listed.length > 2 &&
      numbers.every((number, index) => number <= pageCount && number >= (numbers[index - 1] ?? 0));
    return !(
      isContents &&
      /[\divx]$/.test(text) &&
      listed.some((entry) => Math.abs(entry.right - right) < 2)
    );
  });
}

/** Footnotes follow their page's last paragraph. A running header stays once, as an aside at the end. */
export function blocksOfPages(pages: readonly Line[][]): Block[] {
  const all = pages.flat();
  if (all.length === 0) return [];
  const isTypewritten = all.filter(({ isMonospaced }) => isMonospaced).length > 0.8 * all.length;
  const bodySize = typicalOf(all.filter(({ isMonospaced }) => isTypewritten || !isMonospaced)).size;
  const running = runningLinesOf(pages, bodySize);
  const words = vocabularyOf(all.map(({ text }) => text));
  const parts = pages.map((page) => {
    const lines = page.filter((line) => !running.has(line));
    return splitFootnotes(
      isTypewritten ? lines.map((line) => ({ ...line, isMonospaced: false })) : lines,
      bodySize,
    );
  });
  const paragraphs = [
    ...withoutContents(paragraphsOf(parts.flatMap(({ body }, page) => placed(body, page))), pages.length),
    ...parts.flatMap(({ notes }, page) => notes.flatMap((note) => paragraphsOf(placed(note, page)))),
  ].map((lines): Paragraph => {
    const { page, isRow } = lines[0] as PlacedLine;
    const texts = lines.map(({ text }) => text);
    const whole = merged(lines, unwrapped(texts, words));
    const kind = isRow ? 'row' : dotLeader.test(whole.text) ? 'aside' : kindOf(whole, bodySize);
    return {
      ...whole,
      kind,
      page,
      text: kind === 'code' ? texts.join('\n') : whole.text.replace(/( ?\.){5,} ?/g, ' … ').trim(),
    };
  });
  const headers = Map.groupBy(running, ({ text }) => text.replace(/\P{L}|\b([ivx]+|page|of)\b/giu, ''));
  const asides = [...headers].map(
    ([letters, [first]]): Block => ({ kind: 'aside', text: letters && (first as Line).text }),
  );
  return [...withLevels(withWholeItems(paragraphs.sort((a, b) => a.page - b.page))), ...asides].filter(
    ({ text }) => text,
  );
}
