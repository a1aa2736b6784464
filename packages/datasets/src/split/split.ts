/**
 * Which segments are held out: by the hash of their content and the run's seed, so that all peers of a run hold out the
 * same passages, whatever else they have.
 */
import { createRandom } from '@murmuration/base';
import { knownShareMax } from '../defaults.ts';
import { DataError } from '../errors.ts';
import { hashBytes, lineEndsOf, newline } from './segments.ts';

/** Where a segment's content falls in [0, 1), for the split of one seed. */
export type Draw = (bytes: Uint8Array, start: number, end: number) => number;

export function createDraw(seed: string): Draw {
  const salt = createRandom(seed).fork('held-out').uint32();
  return (bytes, start, end) => hashBytes(bytes, start, end, salt) / 2 ** 32;
}

/** What is known of all segments of a split. */
export interface DrawnSegments {
  readonly segments: number;
  readonly lowest: number;
  readonly highest: number;
}

/**
 * Segments that draw less are held out. That is the share, unless there are so few that all or none would be. Throws
 * `DataError` `too-little-text`.
 */
export function thresholdOf(share: number, { segments, lowest, highest }: DrawnSegments): number {
  if (share === 0) return 0;
  if (segments === 0 || lowest === highest)
    throw new DataError(
      `cannot make a validation split: it needs at least 2 different segments of text (found ${segments}, ` +
        'all alike). Add more text (4 KiB or more).',
      { code: 'too-little-text', segments },
    );
  return Math.min(Math.max(share, lowest + Number.EPSILON), highest);
}

/** Hears a line's key, and its length with the break. */
export type VisitLine = (key: number, bytes: number) => void;

/** Keys of lines without their breaks, 53 bits of two hashes: different lines practically never have one key. */
export function forEachLineKey(bytes: Uint8Array, start: number, end: number, visit: VisitLine): void {
  const endOf = lineEndsOf(bytes.subarray(0, end));
  for (let from = start; from < end;) {
    const to = endOf(from);
    const textEnd = bytes[to - 1] === newline ? to - 1 : to;
    const key = hashBytes(bytes, from, textEnd, 1) * 2 ** 21 + (hashBytes(bytes, from, textEnd, 2) >>> 11);
    visit(key, to - from);
    from = to;
  }
}

/** Whether a held-out segment measures memory: too much of it stands in training, line for line. */
export const isKnown = (knownBytes: number, bytes: number): boolean => knownBytes > knownShareMax * bytes;
