/** The benchmark `knowledge` checks these together. */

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
