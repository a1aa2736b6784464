/** Glyphs to runs: lines, or the parts of a line between wide gaps. Distances are in font sizes. */
import type { Glyph, Span } from './canvas.ts';
import { inReadingOrder, isUnspaced, rightToLeft, spelled, superscriptOf } from './scripts.ts';

/** Justified lines shrink a space to 0.17; kerning stays below 0.1. */
const spaceMin = 0.12;
const columnGapMin = 1;
const taggedColumnGapMin = 0.2;

export const shareBaseline = (a: Span, b: Span): boolean =>
  Math.abs(a.y - b.y) < 0.6 * Math.max(a.size, b.size);
/** Negative where they overlap. */
export const gapBetween = (a: Span, b: Span): number => Math.max(a.left - b.right, b.left - a.right);

/** Splits a list between the neighbours that do not belong together. */
export function chunksOf<T>(list: readonly T[], belong: (last: T, next: T) => boolean): T[][] {
  const chunks: T[][] = [];
  for (const [at, next] of list.entries())
    if (at > 0 && belong(list[at - 1] as T, next)) chunks.at(-1)?.push(next);
    else chunks.push([next]);
  return chunks;
}

/** The span whose size has the most letters. */
export function typicalOf(spans: readonly Span[]): Span {
  const letters = new Map<number, number>();
  for (const { size, text } of spans) letters.set(size, (letters.get(size) ?? 0) + text.length);
  return spans.reduce((best, span) =>
    (letters.get(span.size) ?? 0) > (letters.get(best.size) ?? 0) ? span : best,
  );
}

const hasLetters = ({ text }: Span): boolean => /\p{L}/u.test(text);

export function merged(spans: readonly Span[], text: string): Span {
  const { y, size } = typicalOf(spans);
  return {
    text,
    y,
    size,
    left: spans.reduce((least, { left }) => Math.min(least, left), Infinity),
    right: spans.reduce((most, { right }) => Math.max(most, right), -Infinity),
    isBold:
      spans.some(({ isBold }) => isBold) &&
      spans.every((span) => span.isBold || span.isMonospaced || !hasLetters(span)),
    isMonospaced:
      spans.some(({ isMonospaced }) => isMonospaced) &&
      spans.every((span) => span.isMonospaced || !hasLetters(span)),
  };
}

function runOf(glyphs: readonly Glyph[], isRightToLeft: boolean): Span {
  const run = merged(glyphs, '');
  const parts: string[] = [];
  let end = Infinity;
  for (const [at, { text, left, right, y, size }] of glyphs.entries()) {
    const isApart = left - end > spaceMin * size || end - right > 2 * size;
    if (isApart && !isUnspaced(parts.at(-1) ?? '', text)) parts.push(' ');
    parts.push(size < 0.9 * run.size && run.y - y > 0.2 * run.size ? superscriptOf(text) : text);
    end = at === 0 || isApart ? right : Math.max(end, right);
  }
  return { ...run, text: spelled(inReadingOrder(parts, isRightToLeft)) };
}

/** From left to right, each combining mark with the letter that it stands on. */
function byPlace(line: readonly Glyph[]): Glyph[] {
  const isMark = ({ text }: Glyph): boolean => /^\p{Mn}+$/u.test(text);
  const letters = line.filter((glyph) => !isMark(glyph)).sort((a, b) => a.left + a.right - b.left - b.right);
  const marks = Map.groupBy(line.filter(isMark), (mark) =>
    letters.find(({ right }) => right > mark.left + 0.1 * mark.size),
  );
  return letters.map((letter) => ({
    ...letter,
    text: [letter, ...(marks.get(letter) ?? [])].map(({ text }) => text).join(''),
  }));
}

/** Bold type is imitated by printing twice. */
const repeats = (glyph: Glyph, last?: Glyph): boolean =>
  glyph.text === last?.text && Math.abs(glyph.left - last.left) < 0.2 * (glyph.right - glyph.left);

const shareRun = (last: Glyph, next: Glyph): boolean =>
  gapBetween(last, next) < (last.element === next.element ? columnGapMin : taggedColumnGapMin) * next.size;

/** In the order of drawing, which follows the columns. A right-to-left page is mirrored. */
export function runsOf(glyphs: readonly Glyph[]): Span[] {
  const count = (letter: RegExp): number => glyphs.filter(({ text }) => letter.test(text)).length;
  const reversed = count(rightToLeft);
  const isMirrored = reversed > 0 && 2 * reversed > count(/\p{L}/u);
  return chunksOf(glyphs, shareBaseline).flatMap((drawn) => {
    const line = drawn.filter((glyph, at) => !repeats(glyph, drawn[at - 1]));
    const isMixed = reversed > 0 && line.some(({ text }) => rightToLeft.test(text));
    const runs = chunksOf(isMixed || isMirrored ? byPlace(line) : line, shareRun)
      .map((run) => runOf(run, isMirrored))
      .filter(({ text }) => text);
    return isMirrored ? runs.reverse().map((run) => ({ ...run, left: -run.right, right: -run.left })) : runs;
  });
}
