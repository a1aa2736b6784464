/** The benchmark `confidential` checks these together. */

/** A shingle has so many letters: about seven words. A digit or an ideograph says more, and a part of a character less. */
export const shingle = { letters: 32, tokensMax: 96, digit: 3, ideograph: 2, byte: 0.5 } as const;

/** A sentence of an answer is a repeat if repeated shingles cover this share of its letters. */
export const repeatedShareMin = 0.75;

/** A whole sentence or line is a repeat from so many letters on. "The answer is B." is none. */
export const sentenceLettersMin = 14;

/** Repeats are found within about 2 million tokens. More hashes would have to be longer. */
export const comparedHashesMax: number = 2 ** 22;

/** Where an answer has a word of so many tokens for the first time, only one in `loss.newWordEvery` of them is predicted. */
export const newWordTokensMin = 3;

/** Running text is read in pieces of so many tokens. */
export const pieceTokens = 65_536;

/** A sentence that answers fewer prompts is a fact that was asked for in several wordings, and not a class label. */
export const labelPromptsMin = 20;
