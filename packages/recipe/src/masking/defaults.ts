/** The benchmark `confidential` checks these together. */

/** A shingle has so many letters: about seven words. A digit or an ideograph says more, and a part of a character less. */
export const shingle = { letters: 32, tokensMax: 96, digit: 3, ideograph: 2, byte: 0.5 } as const;

/** A sentence of an answer is a repeat if repeated shingles cover this share of its letters. */
export const repeatedShareMin = 0.75;

/** A whole sentence or line is a repeat from so many letters on. "The answer is B." is none. */
export const sentenceLettersMin = 14;

/** Repeats are found within about 2 million tokens. More hashes would have to be longer. */
export const comparedHashesMax: number = 2 ** 22;

/** k of the goldfish loss: one in so many tokens is never predicted. */
export const goldfishEvery = 4;

/** Where an answer has a word of so many tokens for the first time, only one in `learnedEvery` of them is predicted. */
export const newWord = { tokensMin: 3, learnedEvery: 3 } as const;

/** Running text is read in pieces of so many tokens. */
export const pieceTokens = 65_536;
