/**
 * Held-out segments one after another, each as it is on disk: six uint32 (below), pairs of float64 for its lines, its
 * tokens as uint32, and zeros up to a multiple of eight bytes.
 */
import type { Span } from '@murmuration/recipe/ingredients';
import type { Column, Extent } from './column.ts';
import { spanKinds } from './spans.ts';

export interface SegmentHeader {
  /** In [0, 2³²): the hash of its content. */
  readonly draw: number;
  readonly bytes: number;
  readonly textTokens: number;
  /** Whether it goes on where the segment before it in the file ends. */
  readonly follows: boolean;
  /** Of a sample of its own. On disk with `follows`: 0 or 1 is running text, and the kinds count from 2. */
  readonly kind: Span['kind'] | undefined;
}

export interface HeldOutSegment extends SegmentHeader {
  readonly tokens: Uint32Array;
  /** Of each line its key and its length. */
  readonly lines: Float64Array;
}

/** A segment, and where the rest of it is. */
export interface FoundSegment extends SegmentHeader {
  readonly linesAt: number;
  readonly lineCount: number;
  readonly tokensAt: number;
  readonly tokenCount: number;
}

const headerBytes = 24;

export function appendSegment(column: Pick<Column, 'append'>, segment: HeldOutSegment): void {
  const { draw, bytes, textTokens, follows, kind, tokens, lines } = segment;
  const place = kind ? 2 + spanKinds.indexOf(kind) : Number(follows);
  column.append(Uint32Array.of(draw, bytes, textTokens, place, lines.length / 2, tokens.length));
  column.append(lines);
  column.append(tokens);
  if (tokens.length % 2 === 1) column.append(new Uint32Array(1));
}

export function* segmentsIn(column: Column, { start, end }: Extent): Generator<FoundSegment> {
  const header = new Uint32Array(headerBytes / 4);
  for (let at = start; at < end;) {
    column.read(header, at);
    const [draw = 0, bytes = 0, textTokens = 0, place = 0, lineCount = 0, tokenCount = 0] = header;
    const linesAt = at + headerBytes;
    const tokensAt = linesAt + 16 * lineCount;
    yield {
      draw,
      bytes,
      textTokens,
      follows: place === 1,
      kind: spanKinds[place - 2],
      linesAt,
      lineCount,
      tokensAt,
      tokenCount,
    };
    at = tokensAt + 8 * Math.ceil(tokenCount / 2);
  }
}

export function linesOf(column: Column, { linesAt, lineCount }: FoundSegment): Float64Array {
  const lines = new Float64Array(2 * lineCount);
  column.read(lines, linesAt);
  return lines;
}

export function tokensOf(column: Column, { tokensAt, tokenCount }: FoundSegment): Uint32Array {
  const tokens = new Uint32Array(tokenCount);
  column.read(tokens, tokensAt);
  return tokens;
}
