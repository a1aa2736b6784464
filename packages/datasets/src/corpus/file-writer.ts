import type { TextPiece } from '@murmuration/documents';

/** What the texts of a file came to. */
export interface TextCounts {
  readonly segments: number;
  readonly lowest: number;
  readonly highest: number;
  /** Tokens of all of its texts that are kept. */
  readonly tokens: number;
  readonly conversations: number;
  /** Of all other texts. */
  readonly plainBytes: number;
  /** Of what is trained on. */
  readonly trainingTokens: number;
  readonly bytes: number;
  readonly textTokens: number;
  /** Held out, kept or not. */
  readonly heldOutBytes: number;
  /** Of text by units: as in `UnitCount`. */
  readonly hasLongNumbers?: boolean;
  /** Whether a field names the unit of some text. */
  readonly isByField?: boolean;
  /** Answers, as in `ReasoningCount`. */
  readonly lostReasoning?: number;
}

export const noText: TextCounts = {
  segments: 0,
  lowest: 1,
  highest: 0,
  tokens: 0,
  conversations: 0,
  plainBytes: 0,
  trainingTokens: 0,
  bytes: 0,
  textTokens: 0,
  heldOutBytes: 0,
};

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
