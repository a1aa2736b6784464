/**
 * Where text is cut. A cut depends on the lines around it only, not on where in a document they stand, so that a
 * passage that occurs twice is cut alike both times, and its pieces meet the same fate.
 */
import { segmentBytesMax, segmentBytesMin, segmentLinesMean } from '../defaults.ts';

/** The byte that ends a line. */
export const newline = 10;
const offsetBasis = 0x811c9dc5;
const prime = 0x01000193;

/**
 * FNV-1a of `bytes[start, end)`, well mixed (the finalizer of MurmurHash3): a uniform integer in [0, 2³²). Not for
 * identity.
 */
export function hashBytes(bytes: Uint8Array, start: number, end: number, seed: number): number {
  let hash = offsetBasis ^ seed;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), prime);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}

/** The end of a line, its break included; at most `segmentBytesMax` behind its beginning. */
type LineEnds = (lineStart: number) => number;

/** Looks for each line break once, however long the lines are. */
export function lineEndsOf(bytes: Uint8Array): LineEnds {
  let breakAt = -1;
  return (start) => {
    if (breakAt < start) {
      const found = bytes.indexOf(newline, start);
      breakAt = found < 0 ? bytes.length : found;
    }
    return Math.min(bytes.length, breakAt + 1, start + segmentBytesMax);
  };
}

/** Hears of the segment `bytes[start, end)`, whose bytes are overwritten afterwards. */
export type VisitSegment = (bytes: Uint8Array, start: number, end: number) => void;

/** Cuts texts that come in pieces. */
export interface SegmentCutter {
  /** Takes the next piece of a text; `isLast` ends it. Tells the segments that are certain, in order. */
  take(piece: Uint8Array, isLast: boolean, visit: VisitSegment): void;
  /** Forgets the text that has begun. */
  reset(): void;
}

/**
 * A segment ends with a line, 1 KiB to a line beyond 4 KiB long. A short rest joins the segment before it, so that one
 * is held back until the next is long enough.
 */
export function createSegmentCutter(): SegmentCutter {
  let rest = new Uint8Array();
  /** In `rest`: where the segment begins that is not complete, and its line that is not. */
  let openAt = 0;
  let lineAt = 0;
  return {
    reset() {
      rest = new Uint8Array();
      openAt = 0;
      lineAt = 0;
    },
    take(piece, isLast, visit) {
      const bytes: Uint8Array = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
      const endOf = lineEndsOf(bytes);
      let heldAt = 0;
      while (lineAt < bytes.length) {
        const end = endOf(lineAt);
        if (!isLast && bytes[end - 1] !== newline && end - lineAt < segmentBytesMax) break;
        const size = end - openAt;
        const isChosen = size >= segmentBytesMin && hashBytes(bytes, lineAt, end, 0) % segmentLinesMean === 0;
        lineAt = end;
        if (!isChosen && size < segmentBytesMax) continue;
        if (openAt > heldAt) visit(bytes, heldAt, openAt);
        heldAt = openAt;
        openAt = end;
      }
      if (!isLast) {
        rest = bytes.slice(heldAt);
        openAt -= heldAt;
        lineAt -= heldAt;
        return;
      }
      if (bytes.length - openAt >= segmentBytesMin && openAt > heldAt) {
        visit(bytes, heldAt, openAt);
        heldAt = openAt;
      }
      if (bytes.length > heldAt) visit(bytes, heldAt, bytes.length);
      this.reset();
    },
  };
}
