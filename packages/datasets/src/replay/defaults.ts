/** The benchmark `retention` checks these together. */

/** Tokens of a tag: those that are given, and those that the model learns to add. */
export const tagLength = { name: 2, check: 2 } as const;

/** One in so many samples has its tag. Replayed ones keep it alive for peers that come later. */
export const taggedEvery = { own: 3, replayed: 3 } as const;

/** A longer prompt is never learned: drawing it would take too long. */
export const promptTokensMax = 192;

/** The beginning that so many prompts of a peer share is its instruction. A longer one may be a confidential document. */
export const instruction = { prompts: 64, tokensMax: 32 } as const;

/** Of a step's tokens. */
export const replayedShareMax: number = 1 / 3;

/** A cue is one of the few rarest tokens at the beginning of an answer. */
export const cues = { answerTokens: 8, candidates: 3, wordBytesMin: 3 } as const;

/** A text without a tag is replayed if it is less likely than this quantile of so many own samples. Skipping it costs part of a turn. */
export const novelty = {
  quantile: 0.95,
  samples: 128,
  skippedCost: 0.2,
  smoothing: 16,
  slots: 2 ** 18,
  tokensMax: 1e6,
} as const;
