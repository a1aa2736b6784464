/**
 * Continues texts and conversations with a model of text. What was read once is not read again: keys and values are
 * kept until the text is finished.
 */

export { createWriter } from './create-writer.ts';
export { WriterError, type WriterErrorCode } from './errors.ts';
export type { LanguageModel, Reading } from './language-model.ts';
export { promptOfText, promptOfTurns } from './prompts.ts';
export {
  createRememberingModel,
  type RememberingModel,
  type RememberingModelInit,
} from './remembering-model.ts';
export { createRereadingModel } from './rereading-model.ts';
export type {
  Alternative,
  LogprobOptions,
  Prompt,
  ScoredToken,
  WriteOptions,
  Writer,
  Written,
} from './writer.ts';
