/** The benchmark `knowledge` checks these together. */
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

/** A question has a span of so many words of its passage. The other numbers are probabilities. */
export const cloze = {
  wordsMin: 4,
  wordsMax: 10,
  dropped: 0.15,
  swapped: 0.4,
  filler: 0.5,
  related: 0.25,
  subject: 0.5,
  lowerCase: 0.2,
  titled: 0.25,
} as const;

/**
 * The first tokens of an answer decide which passage follows, and take longest to learn. So this share of answers ends
 * once it differs from all others, after so many tokens at least.
 */
export const shortAnswers = { share: 0.7, tokens: 4 } as const;

/** The weight of the newest sample in the error of a passage, and the share of samples that a learned one still gets. */
export const practice = { newest: 0.4, errorMin: 0.25 } as const;

/** Of the samples of a conversation, this share has a reworded prompt. */
export const rewordedShare = 0.5;

/** People also ask with the words of a FAQ's answer. */
export const faqClozeShare = 0.5;

/** Recall is measured on a new prompt for half of the items, within these bounds, and on so many tokens of each answer. */
export const quiz = { promptsMin: 16, promptsMax: 32, answerTokens: 24 } as const;

/**
 * Every so many-th general exchange is never replayed, and measures what was kept. A share of the others gets a cloze
 * question, or the model would recognize study material by its broken grammar instead of its subject.
 */
export const general = { heldOutEvery: 24, clozeShare: 0.3, answerTokens: 24 } as const;
