/**
 * Continues texts and conversations with a model of text. What was read once is not read again: keys and values are
 * kept until the text is finished.
 */
export { createWriter } from './create-writer.ts';
export { drawToken, notFinite } from './draw-token.ts';
export { WriterError } from './errors.ts';
export type { LanguageModel, Reading } from './language-model.ts';
export { promptOfText, promptOfTurns } from './prompts.ts';
export {
  createRememberingModel,
  type RememberingModel,
  type RememberingModelInit,
} from './remembering-model.ts';
export { createRereadingModel } from './rereading-model.ts';
export { createSpeechDecoder } from './speech/speech-decoder.ts';
export { createTranscriber, detectLanguage, type Segment, type Transcriber } from './speech/transcriber.ts';
export { storageFor } from './storage.ts';
export { logNormalizer } from './token-scorer.ts';
export type {
  Alternative,
  LogprobOptions,
  Prompt,
  ScoredToken,
  WriteOptions,
  Writer,
  Written,
} from './writer.ts';
export { checkpointAt, storageWithin } from './writer-copy.ts';
