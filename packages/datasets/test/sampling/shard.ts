/** The split of text in memory, against which the tests check the corpus on disk. */
import { type TokenStream, unlearned } from '@murmuration/recipe/ingredients';
import { byteTokenizer, type Tokenizer } from '@murmuration/tokenizer';
import { heldOutShare } from '../../src/defaults.ts';
import { DataError } from '../../src/errors.ts';
import { createSegmentCutter } from '../../src/split/segments.ts';
import { createDraw, forEachLineKey, isKnown, thresholdOf } from '../../src/split/split.ts';

/** A stream in memory. `bytes` counts its text: all of its tokens that are some unless given. */
export function streamOfTokens(
  tokens: Uint16Array | Uint32Array,
  bytes?: number,
  { isText }: Pick<Tokenizer, 'isText'> = byteTokenizer,
): TokenStream {
  let textTokens = 0;
  for (const token of tokens) if (token < unlearned && isText(token)) textTokens++;
  return {
    length: tokens.length,
    bytes: bytes ?? textTokens,
    textTokens,
    isText,
    read: (start, target) => target.set(tokens.subarray(start, start + target.length)),
  };
}

/** The ends of a whole text's segments, rising; the last is its length. */
export function cutSegments(bytes: Uint8Array): number[] {
  const ends: number[] = [];
  createSegmentCutter().take(bytes, true, (_, __, end) => ends.push(end));
  return ends;
}

/** Text of one source. Any bytes will do; lines end with 0x0a. */
export interface Document {
  readonly name: string;
  readonly bytes: Uint8Array;
  /**
   * Where each text ends, rising, if the source holds several, such as messages. One byte after each end but the last
   * belongs to no text.
   */
  readonly ends?: Uint32Array;
}

/** A stream in memory. */
export interface TokensInMemory extends TokenStream {
  readonly tokens: Uint16Array;
  readonly segments: number;
}

/** How a shard is split; equal options split equal text alike. */
export interface ShardOptions {
  /** Share of the segments that is held out, in [0, 1); 0.1 by default. 0 holds nothing out. */
  readonly heldOut?: number;
  readonly seed: string;
}

/** One peer's text: what it trains on and what it measures with. */
export interface Shard {
  readonly training: TokensInMemory;
  readonly heldOut: TokensInMemory;
  /** Segments in neither part: drawn to be held out, but more than half of each also stands in training. */
  readonly droppedSegments: number;
}

/** A segment of one document, and where its content's hash falls in [0, 1). */
interface Segment {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly draw: number;
}

type Side = 'training' | 'held-out' | 'dropped';

function checkSize(documents: readonly Document[]): void {
  const size = documents.reduce((sum, { bytes }) => sum + bytes.length, 0);
  if (size === 0)
    throw new DataError(`no text: all ${documents.length} documents are empty.`, {
      code: 'no-text',
      documents: documents.length,
    });
}

/** The texts of a document, which segments never reach across. */
function* textsOf({ bytes, ends }: Document): Generator<Omit<Segment, 'draw'>> {
  let start = 0;
  for (const end of ends ?? [bytes.length]) {
    if (end > start) yield { bytes, start, end };
    start = end + 1;
  }
}

/** Runs of neighbouring segments of one side, each between `begin` and `end`. */
function joinSegments(segments: readonly Segment[]): TokensInMemory {
  const runs: { bytes: Uint8Array; start: number; end: number }[] = [];
  for (const { bytes, start, end } of segments) {
    const last = runs.at(-1);
    if (last && last.bytes === bytes && last.end === start) last.end = end;
    else runs.push({ bytes, start, end });
  }
  const textBytes = runs.reduce((sum, { start, end }) => sum + end - start, 0);
  const tokens = new Uint16Array(textBytes + 2 * runs.length);
  let at = 0;
  for (const { bytes, start, end } of runs) {
    tokens[at++] = byteTokenizer.begin;
    tokens.set(bytes.subarray(start, end), at);
    at += end - start;
    tokens[at++] = byteTokenizer.end;
  }
  return { ...streamOfTokens(tokens, textBytes), tokens, segments: segments.length };
}

/** All documents as one stream, nothing held out. Throws `DataError` `no-text`. */
export function createTokenStream(documents: readonly Document[]): TokensInMemory {
  checkSize(documents);
  return joinSegments(
    documents.flatMap((document) => Array.from(textsOf(document), (text) => ({ ...text, draw: 0 }))),
  );
}

/** The side of each segment by its content, so that a repeated segment is always on one side. */
function chooseSides(segments: readonly Segment[], share: number): Side[] {
  const draws = segments.map(({ draw }) => draw);
  const threshold = thresholdOf(share, {
    segments: segments.length,
    lowest: draws.reduce((low, draw) => Math.min(low, draw)),
    highest: draws.reduce((high, draw) => Math.max(high, draw)),
  });
  return draws.map((draw) => (draw < threshold ? 'held-out' : 'training'));
}

/** Drops held-out segments of which too many lines also stand in training. */
function dropKnown(segments: readonly Segment[], sides: Side[]): void {
  const known = new Set<number>();
  segments.forEach(({ bytes, start, end }, index) => {
    if (sides[index] === 'training') forEachLineKey(bytes, start, end, (key) => known.add(key));
  });
  segments.forEach(({ bytes, start, end }, index) => {
    if (sides[index] !== 'held-out') return;
    let knownBytes = 0;
    forEachLineKey(bytes, start, end, (key, length) => {
      if (known.has(key)) knownBytes += length;
    });
    if (isKnown(knownBytes, end - start)) sides[index] = 'dropped';
  });
}

/**
 * Splits documents into training and held-out text. Segments that end with a line, 1 KiB to a line beyond 4 KiB long,
 * are drawn by the hash of their content and the seed; held-out ones of which more than half stands in training, line
 * for line, are dropped. Bytes need not be UTF-8. Throws `DataError` `no-text`, `too-little-text` when nothing could be
 * held out, `bad-input`.
 */
export function createShard(documents: readonly Document[], options: ShardOptions): Shard {
  checkSize(documents);
  const share = options.heldOut ?? heldOutShare;
  if (!(share >= 0 && share < 1))
    throw new DataError(`heldOut: expected a share in [0, 1), got ${share}`, { code: 'bad-input', share });
  const drawOf = createDraw(options.seed);
  const segments: Segment[] = [];
  for (const document of documents)
    for (const { bytes, start: textStart, end: textEnd } of textsOf(document)) {
      let start = textStart;
      for (const length of cutSegments(bytes.subarray(textStart, textEnd))) {
        const end = textStart + length;
        segments.push({ bytes, start, end, draw: drawOf(bytes, start, end) });
        start = end;
      }
    }
  const sides = chooseSides(segments, share);
  dropKnown(segments, sides);
  const heldOut = segments.filter((_, index) => sides[index] === 'held-out');
  if (share > 0 && heldOut.length === 0)
    throw new DataError(
      `cannot make a validation split: all ${segments.length} segments are near-duplicates. Add different documents.`,
      { code: 'too-little-text', segments: segments.length },
    );
  return {
    training: joinSegments(segments.filter((_, index) => sides[index] === 'training')),
    heldOut: joinSegments(heldOut),
    droppedSegments: sides.filter((side) => side === 'dropped').length,
  };
}
