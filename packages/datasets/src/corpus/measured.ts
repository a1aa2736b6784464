/**
 * What of the held-out text is measured: all of it if that is little, else the segments that drew lowest. Those that
 * stand in the training text, line for line, are dropped.
 */

import type { Span } from '@murmuration/recipe/ingredients';
import type { Tokenizer } from '@murmuration/tokenizer';
import { measuredBytesMax, writtenPieceBytes } from '../defaults.ts';
import { isKnown } from '../split/split.ts';
import type { Column } from './column.ts';
import { type FoundSegment, linesOf, segmentsIn, tokensOf } from './held-out-segment.ts';
import { createLineSet, type LineSet } from './line-set.ts';
import type { Columns, StoredFile } from './token-store.ts';

interface Candidate extends FoundSegment {
  /** Whether it goes on where the candidate before it ends. */
  readonly joins: boolean;
}

/** 1 for each segment that is measured: all, or those that drew lowest, a repeated one once. */
function markLowest(draws: readonly number[], sizes: readonly number[]): Uint8Array {
  const marks = new Uint8Array(draws.length);
  if (sizes.reduce((sum, size) => sum + size, 0) <= measuredBytesMax) return marks.fill(1);
  const drawOf = (index: number): number => draws[index] as number;
  const byDraw = Uint32Array.from(draws.keys()).sort((a, b) => drawOf(a) - drawOf(b) || a - b);
  let [bytes, last] = [0, -1];
  for (const index of byDraw) {
    if (drawOf(index) === last) continue;
    last = drawOf(index);
    bytes += sizes[index] as number;
    if (bytes > measuredBytesMax) break;
    marks[index] = 1;
  }
  return marks;
}

/** Goes through all segments twice, so that those that are not chosen take no memory. */
function choose(column: Column, files: readonly StoredFile[]): Candidate[] {
  const segments = (): IteratorObject<FoundSegment> =>
    files.values().flatMap(({ extents }) => segmentsIn(column, extents['held-out']));
  const [draws, sizes]: [number[], number[]] = [[], []];
  for (const { draw, bytes } of segments()) {
    draws.push(draw);
    sizes.push(bytes);
  }
  const marks = markLowest(draws, sizes);
  return segments()
    .flatMap((segment, index) =>
      marks[index] === 1 ? [{ ...segment, joins: segment.follows && marks[index - 1] === 1 }] : [],
    )
    .toArray();
}

function noteTraining(column: Column, files: readonly StoredFile[], set: LineSet): void {
  const piece = new Float64Array(writtenPieceBytes / 8);
  for (const { start, end } of files.map(({ extents }) => extents.lines))
    for (let at = start; at < end; at += piece.byteLength) {
      const part = piece.subarray(0, (end - at) / 8);
      column.read(part, at);
      for (const key of part) set.note(key);
    }
}

/** Stretches of tokens, and what they stand for. */
export interface Measured {
  readonly bytes: number;
  readonly textTokens: number;
  readonly segments: number;
  readonly dropped: number;
  readonly spans: readonly Span[];
}

/** Chooses what is measured, and gives `write` its tokens, each run of text between `begin` and `end`. */
export function chooseMeasured(
  columns: Columns,
  files: readonly StoredFile[],
  { begin, end }: Pick<Tokenizer, 'begin' | 'end'>,
  write: (tokens: Uint32Array) => void,
): Measured {
  const column = columns['held-out'];
  const candidates = choose(column, files);
  const lineCount = candidates.reduce((sum, segment) => sum + segment.lineCount, 0);
  const set = createLineSet(
    candidates.values().map((segment) => linesOf(column, segment)),
    lineCount,
  );
  noteTraining(columns.lines, files, set);

  const spans: Span[] = [];
  let written = 0;
  const append = (tokens: Uint32Array): void => {
    write(tokens);
    written += tokens.length;
  };
  const writeSpecial = (token: number | undefined): void => {
    if (token !== undefined) append(Uint32Array.of(token));
  };
  let [bytes, textTokens, segments] = [0, 0, 0];
  let isOpen = false;
  for (const segment of candidates) {
    const lines = linesOf(column, segment);
    let [all, known] = [0, 0];
    for (let i = 0; i < lines.length; i += 2) {
      const length = lines[i + 1] as number;
      all += length;
      if (set.isNoted(lines[i] as number)) known += length;
    }
    const isDropped = isKnown(known, all);
    if (isOpen && (isDropped || !segment.joins)) {
      writeSpecial(end);
      isOpen = false;
    }
    if (isDropped) continue;
    if (segment.kind) spans.push({ kind: segment.kind, start: written, length: segment.tokenCount });
    else if (!isOpen) writeSpecial(begin);
    isOpen = !segment.kind;
    append(tokensOf(column, segment));
    bytes += segment.bytes;
    textTokens += segment.textTokens;
    segments++;
  }
  if (isOpen) writeSpecial(end);
  return { bytes, textTokens, segments, dropped: candidates.length - segments, spans };
}
