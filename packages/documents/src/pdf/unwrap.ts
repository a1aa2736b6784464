/** Joins the lines of a paragraph. The document's other words decide whether a hyphen belongs to its word. */
import { wrapsUnspaced } from './scripts.ts';

const wordLengthMax = 60;

/** Words and compounds in lower case, without those that a line break cuts. */
export function vocabularyOf(lines: readonly string[]): Set<string> {
  const words = new Set<string>();
  for (const [at, line] of lines.entries())
    for (const word of line
      .toLowerCase()
      .match(/[\p{L}-]+/gu)
      ?.slice(lines[at - 1]?.endsWith('-') ? 1 : 0) ?? [])
      words.add(word);
  return words;
}

function beforeBreak(line: string, next: string, words: ReadonlySet<string>): string {
  const end = line.slice(Math.max(line.lastIndexOf(' ') + 1, line.length - wordLengthMax));
  if (end.endsWith('\xad') || wrapsUnspaced(line, next)) return line;
  if (/https?:.*[-/_#=]$|https?:$/.test(end) && /^\S*[-/.#)]/.test(next)) return line;
  if (!/.[-‐]$/.test(end)) return `${line} `;
  const [head, tail] = [/\p{L}+(?=.$)/u.exec(end), /^\p{L}+/u.exec(next)].map((part) =>
    part?.[0].toLowerCase(),
  );
  if (!head || !tail) return line;
  if (words.has(head + tail)) return line.slice(0, -1);
  const isCompound =
    /^\p{Lu}/u.test(next) ||
    words.has(`${head}-${tail}`) ||
    (head.length > 3 && words.has(head) && words.has(tail));
  return isCompound ? line : line.slice(0, -1);
}

export const unwrapped = (lines: readonly string[], words: ReadonlySet<string> = new Set()): string =>
  lines
    .map((line, at) => (at + 1 < lines.length ? beforeBreak(line, lines[at + 1] as string, words) : line))
    .join('')
    .replaceAll('\xad', '');
