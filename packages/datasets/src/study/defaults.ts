/** What is read for study material, and how it is cut. */
import { KiB } from '@murmuration/base';

export const studied = {
  /** Without its owner's choice, a peer with more text memorizes none. */
  bytesMax: 256 * KiB,
  /** More teach a skill rather than facts. */
  conversationsMax: 500,
  /**
   * The time budget, in trained tokens, so that every machine chooses the same passages: about 100 English pages, or 12 hours
   * of one core with 135 million weights.
   */
  workMax: 5_000_000,
  /** Many times what fits the budget. */
  readBytesMax: 4_096 * KiB,
} as const;

/** Samples share the rest of the chat template. `seconds` is for a token and a weight on one core, with replay. */
export const effort = {
  epochs: { passage: 50, conversation: 6 },
  templateTokens: 16,
  seconds: 6.3e-11,
} as const;

/** In a warning. */
export const namedFilesMax = 10;

/** A shorter sentence or list item joins its neighbor, and a longer one is cut between words. */
export const passageLength = { min: 40, max: 400 } as const;

/** A line without a full stop is a heading up to this length. */
export const headingLengthMax = 80;
