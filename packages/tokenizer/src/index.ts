/** Tokenizers from files and new ones, and conversations as tokens. */
export { letterOfByte } from './byte-letters.ts';
export { writeByteLevelFile } from './byte-level-file.ts';
export { TokenizerError, type TokenizerErrorCode } from './errors.ts';
export { filesOfTokenizer } from './files/files-of-tokenizer.ts';
export type { ModelFiles } from './files/model-files.ts';
export { readEncoderTokenizer, readTokenizerFiles } from './files/read-tokenizer-files.ts';
export { type SpecialTokens, specialTokensKey, specialTokensMetadata } from './files/special-tokens.ts';
export { createTokenizerSource, type TokenizerSource } from './files/tokenizer-source.ts';
export { openTokenizer, type TokenizerInit } from './open-tokenizer.ts';
export { encodePrompt, stopTokensOf } from './prompt-tokens.ts';
export {
  byteTokenizer,
  type ConversationPart,
  type TokenIds,
  type Tokenizer,
  type ToolCall,
  type Turn,
} from './tokenizer.ts';
export { VocabularyError, type VocabularyErrorCode } from './training/errors.ts';
export {
  type GroupCost,
  type TextGroup,
  trainVocabulary,
  type Vocabulary,
  type VocabularyInit,
} from './training/train-vocabulary.ts';
