import type { TextPiece } from '../documents/text-taker.ts';
import type { TextCounts } from './token-store.ts';

/** Where the last segment went; `none` at the beginning of a text. */
export type Side = 'none' | 'training' | 'held-out';

/** How far a writer is in a file. */
export interface WriterState {
  readonly counts: TextCounts;
  readonly last: Side;
  /** Text that waits for more before tokens are made of it, in base64. */
  readonly stretch: string;
}

/** Appends what becomes of the texts of one file after another. */
export interface FileWriter {
  take(piece: TextPiece): void;
  /** What was written since the last time. */
  finish(): TextCounts;
  /** Absent where a later process could not go on from here. */
  readonly state: WriterState | undefined;
  /** Goes on from there, while the file is taken from its beginning again. */
  resume(state: WriterState): void;
  /** Whether all that was taken so far was known. */
  readonly isBehind: boolean;
  /** Forgets a text that has begun, and what was counted. */
  reset(): void;
}
