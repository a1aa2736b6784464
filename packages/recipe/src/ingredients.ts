/** The recipe's algorithms on tokens and text. They have their own entry point, so that the record loads without them. */
export type { Masks } from './masking/answer-masks.ts';
export { type MaskedStream, maskedStream } from './masking/masked-stream.ts';
export { type Span, type TokenStream, unlearned } from './masking/token-stream.ts';
export { shortAnswers } from './study/defaults.ts';
export { generalQuiz, generalSamples, replaySample } from './study/general-samples.ts';
export { type Encode, type Item, isPassage, type Passage, turnsOf } from './study/item.ts';
export { questionOpeningsOf, wordsOf } from './study/languages.ts';
export { clozeOf, reworded } from './study/questions.ts';
export { createStudyMaterial, type StudyMaterial } from './study/study-material.ts';
export { instruction } from './tags/defaults.ts';
export { createPromptMask } from './tags/prompt-masks.ts';
export * from './tags/tags.ts';
