/** The benchmark `retention` checks these together. */

/** Tokens of a tag: those that are given, and those that the model learns to add. */
export const tagLength = { name: 2, check: 2 } as const;

/** A longer prompt is never learned: drawing it would take too long. */
export const promptTokensMax = 192;

/** The beginning that so many prompts of a peer share is its instruction. A longer one may be a confidential document. */
export const instruction = { prompts: 64, tokensMax: 32 } as const;

/** A cue is one of the few rarest tokens at the beginning of an answer. */
export const cues = { answerTokens: 8, candidates: 3, wordBytesMin: 3 } as const;
