/** Which lines belong together, also across columns and pages. Distances are in font sizes. */
import { bullet, dotLeader, drawnBullet, type Line, numbering } from './lines.ts';
import { chunksOf, gapBetween } from './runs.ts';
import { wrapsUnspaced } from './scripts.ts';

export interface PlacedLine extends Line {
  readonly page: number;
  /** Free space up to the end of the column. */
  readonly room: number;
}

const sentenceEnd = /[\p{STerm}:：][\p{Pe}\p{Pf}"'\p{No}]{0,3}$/u;
const neighbourCount = 4;
const columnWidthMin = 12;

export const placed = (lines: readonly Line[], page: number): PlacedLine[] =>
  lines.map((line, at) => {
    const near = lines.slice(Math.max(0, at - neighbourCount), at + neighbourCount + 1);
    const ends = near.filter((other) => gapBetween(line, other) < 0).map(({ right }) => right);
    const isJustified = ends.filter((end) => Math.abs(end - line.right) < 0.1).length > 2;
    const end = Math.max(line.left + columnWidthMin * line.size, ...(isJustified ? [] : ends));
    return { ...line, page, room: end - line.right };
  });

/** Whether the next word had no room. */
function isFull({ room, size, text }: PlacedLine, next: Line): boolean {
  const letters = wrapsUnspaced(text, next.text) ? 4 : `${next.text} `.indexOf(' ');
  return room < 2 * size + (1.2 * letters * (next.right - next.left)) / next.text.length;
}

/** The usual distance between the lines of a sentence. */
function leadingOf(lines: readonly PlacedLine[]): number {
  const distances = lines.flatMap((line, at) => {
    const next = lines[at + 1];
    if (!next || line.isRow || line.size !== next.size || bullet.test(next.text)) return [];
    const distance = (next.y - line.y) / line.size;
    return distance > 0 && distance < 2.5 && !sentenceEnd.test(line.text) && isFull(line, next)
      ? [distance]
      : [];
  });
  return distances.length > 2 ? (distances.sort((a, b) => a - b)[distances.length >> 1] as number) : 1.3;
}

function continues(last: PlacedLine, next: PlacedLine, leading: number): boolean {
  if (last.isRow || next.isRow || dotLeader.test(last.text)) return false;
  if (Math.abs(last.size - next.size) > 0.12 * last.size) return false;
  const isBelow = last.page === next.page && next.y > last.y;
  const distance = (next.y - last.y) / last.size / leading;
  if (last.isMonospaced && next.isMonospaced && !drawnBullet.test(next.text))
    return !isBelow || distance < 2.2;
  const [isOpen, wraps, isLower] = [
    !sentenceEnd.test(last.text),
    isFull(last, next),
    /^\p{Ll}/u.test(next.text),
  ];
  if (isBelow && distance > (isOpen && wraps && isLower ? 1.5 : 1.15)) return false;
  const indent = isBelow ? (next.left - last.left) / last.size : 0;
  const isItem = bullet.test(last.text) || numbering.test(last.text);
  if (bullet.test(next.text) || /^\[\d+\] \p{Lu}/u.test(next.text)) return false;
  if (numbering.test(next.text)) return isOpen && wraps && isBelow && !isItem && Math.abs(indent) < 0.3;
  if (last.isMonospaced !== next.isMonospaced) return isOpen && wraps;
  if (last.isBold !== next.isBold) return isOpen && wraps && (isLower || (isBelow && next.isBold));
  if (last.isBold && isBelow && isOpen && !/^\d/.test(next.text)) return true;
  if (!isBelow && /^\p{Lu}\p{L}*$/u.test(next.text)) return false;
  if (isOpen) return isLower || (wraps && !(isItem && indent < -0.5));
  return wraps && (isLower || (isBelow && (isItem || indent < 0.5)));
}

export function paragraphsOf(lines: readonly PlacedLine[]): PlacedLine[][] {
  const leading = leadingOf(lines);
  return chunksOf(lines, (last, next) => continues(last, next, leading));
}
