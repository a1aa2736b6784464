/** A credential goes with its sentence, line or cell: the rest of that would teach a broken statement. */
import { sentenceBytesMax } from './defaults.ts';
import type { Range } from './detector.ts';
import { Excerpt, letterStart } from './excerpt.ts';

const border =
  /[.!?](?<!(?:(?:^|[\s.(])(?:\p{L}\. ?\p{L}|z|Dr|Mrs?|Ms|Prof|St|Nr|vs|ca|bzw)|^ {0,8}\d{1,3})\.)["'”»)*]{0,3}(?: +|$)|[。！？।۔؟] *|; (?=[^\n:;]{1,40}: )|(?<cell> ?(?<!\\)\| ?|\t|\n)/gmu;

/** Whether a line break is within a sentence. */
function isWrapped(text: string, at: number): boolean {
  const line = text.slice(text.lastIndexOf('\n', at - 1) + 1, at);
  const next =
    text
      .slice(at + 1, at + 80)
      .split('\n', 1)[0]
      ?.replace(/^[ >]+/, '') ?? '';
  if (
    line.trim().split(' ').length < 5 ||
    /[={}|\t]|^\s*[#$]|[.!?:;]$/.test(line) ||
    /^(\S+ )?\S+(: | ?=)|^\d+[.)-]/.test(next)
  )
    return false;
  return (
    /^\p{Ll}/u.test(next) ||
    (/(,| (the|an?|of|to|in|on|at|by|and|or|for|with|der|die|das|de|la))$/.test(line) &&
      /^[\p{L}\d"(]/u.test(next))
  );
}

export function sentenceAround(bytes: Buffer, found: Range): Range {
  const [from, to] = [
    letterStart(bytes, found.start - sentenceBytesMax),
    letterStart(bytes, found.end + sentenceBytesMax),
  ];
  const excerpt = new Excerpt(bytes, from, to);
  let start = from === 0 ? 0 : found.start;
  for (const { 0: sign, index, groups } of excerpt.text.matchAll(border)) {
    const [before, after] = [excerpt.offsetOf(index), excerpt.offsetOf(index + sign.length)];
    if (sign === '\n' && isWrapped(excerpt.text, index)) continue;
    const end = groups?.cell ? before : after;
    if (after <= found.start) start = after;
    else if (end >= found.end) return { start, end };
  }
  return { start, end: to === bytes.length ? to : found.end };
}

export interface Cut extends Range {
  /** What stands in its place. */
  readonly kept?: string;
}

function merged(cuts: readonly Cut[]): readonly Cut[] {
  const all: Cut[] = [];
  for (const cut of cuts.toSorted((left, right) => left.start - right.start)) {
    const last = all.at(-1);
    if (last && cut.start <= last.end) all[all.length - 1] = { ...last, end: Math.max(last.end, cut.end) };
    else all.push(cut);
  }
  return all;
}

const marker = /^[ \t>]*(?:(?:[-*+•]|\d+[.)]|#+) +)?/;

/** Leaves no empty line, empty item or double space, and the rest of an item keeps its marker. */
export function without(bytes: Buffer, cuts: readonly Cut[]): Buffer {
  if (cuts.length === 0) return bytes;
  const parts: Buffer[] = [];
  let [at, last] = [0, '\n\n'];
  const add = (part: Buffer): void => {
    parts.push(part);
    last = (last + part.toString('latin1', Math.max(0, part.length - 2))).slice(-2);
  };
  for (const { start, end, kept = '' } of merged(cuts)) {
    const near = bytes.toString('latin1', Math.max(at, start - 40), start);
    const before = start - at > 40 ? near : last + near;
    const after = bytes.toString('latin1', end, end + 40);
    const line = before.slice(before.lastIndexOf('\n') + 1);
    const endsLine = /^ *(\n|$)/.test(after);
    const isWholeLine = endsLine && !kept && line !== before && line.replace(marker, '') === '';
    const loose = isWholeLine ? line : endsLine || /^[ .,](?!\|)/.test(after) ? /;? *$/.exec(near)?.[0] : '';
    add(bytes.subarray(at, Math.max(at, start - (loose?.length ?? 0))));
    const item =
      line === '' && !endsLine
        ? marker.exec(bytes.toString('utf8', start, Math.min(end, start + 40)))?.[0]
        : '';
    if (kept || item) add(Buffer.from(kept || item || ''));
    const blank = isWholeLine ? (last === '\n\n' ? /^ *\n*/ : /^ *\n?/) : line === '' ? /^ */ : undefined;
    at = Math.max(at, end + (blank?.exec(after)?.[0].length ?? 0));
  }
  return Buffer.concat([...parts, bytes.subarray(at)]);
}
