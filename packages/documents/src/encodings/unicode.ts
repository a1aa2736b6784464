/** Unicode text is known by its mark, or without one by where its zeros and spaces are. */
import { isUtf8 } from 'node:buffer';
import iconv from 'iconv-lite';
import { controlsShareMax, markSampleBytes } from '../defaults.ts';

/** A Unicode encoding by the name that iconv has for it, and how many bytes its mark takes. */
export interface UnicodeEncoding {
  readonly name: 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32le' | 'utf-32be';
  readonly markBytes: number;
}

/** That of UTF-32LE begins like that of UTF-16LE. */
const marks: readonly (readonly [UnicodeEncoding['name'], readonly number[]])[] = [
  ['utf-32le', [0xff, 0xfe, 0, 0]],
  ['utf-32be', [0, 0, 0xfe, 0xff]],
  ['utf-8', [0xef, 0xbb, 0xbf]],
  ['utf-16le', [0xff, 0xfe]],
  ['utf-16be', [0xfe, 0xff]],
];

/** Characters that no text has; among them are those that come of reading a line's end in the wrong byte order. */
const unlikely = /[\p{Cn}\p{Co}\p{Cs}\ufffd]|(?![\t\n\r\f])\p{Cc}/gu;
const spaces = /[ \n\r\t\u3000-\u3002\uff0c]/g;

const count = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/** Without the last letter beyond ASCII that begins in the last bytes: it may go on after them. */
export function withoutCutLetter(bytes: Buffer): Buffer {
  const start = bytes.subarray(-3).findLastIndex((byte) => byte >= 0xc0);
  return start < 0 ? bytes : bytes.subarray(0, Math.max(bytes.length - 3, 0) + start);
}

/** UTF-8 in which some fields are filled up with zeros, as old programs do. */
export function isFilledUp(head: Buffer): boolean {
  const controls = head.filter((byte) => byte < 32 && byte !== 10 && byte !== 13).length;
  return controls <= controlsShareMax * head.length && isUtf8(withoutCutLetter(head));
}

/** The encoding that a beginning is marked with, or that alone makes text of it. Only for bytes with zeros. */
export function unicodeOf(head: Buffer): UnicodeEncoding | undefined {
  for (const [name, mark] of marks)
    if (mark.every((byte, index) => head[index] === byte)) return { name, markBytes: mark.length };
  if (!head.includes(0) || isFilledUp(head)) return undefined;
  // Whole characters of each encoding, but for pairs in UTF-16.
  const sample = head.subarray(0, Math.min(head.length, markSampleBytes) & ~3 || head.length & ~1);
  const readings = (['utf-32le', 'utf-32be', 'utf-16le', 'utf-16be'] as const).map((name) => {
    const text = iconv.decode(sample, name);
    return {
      name,
      length: text.length,
      wrong: count(text.slice(0, -1), unlikely),
      spaces: count(text, spaces),
    };
  });
  const [best] = readings
    .filter(({ length, wrong, spaces }) => length > 0 && wrong <= length / 1_000 && spaces > length / 1_000)
    .sort((left, right) => right.spaces / right.length - left.spaces / left.length);
  return best && { name: best.name, markBytes: 0 };
}
