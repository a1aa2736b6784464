/** Tokenizers from files and new ones, and conversations as tokens. */
export { letterOfByte } from './byte-letters.ts';
export { writeByteLevelFile } from './byte-level-file.ts';
export { withThinking } from './conversations/thinking.ts';
export { TokenizerError } from './errors.ts';
export { filesOfTokenizer } from './files/files-of-tokenizer.ts';
export { readEncoderTokenizer, readTokenizerFiles } from './files/read-tokenizer-files.ts';
export { type SpecialTokens, specialTokensKey, specialTokensMetadata } from './files/special-tokens.ts';
export { createTokenizerSource, type TokenizerSource } from './files/tokenizer-source.ts';
export { openTokenizer } from './open-tokenizer.ts';
export { keepingTokenizer } from './parsed-file.ts';
export { encodePrompt, stopTokensOf } from './prompt-tokens.ts';
export {
  byteTokenizer,
  type ConversationPart,
  type TokenIds,
  type Tokenizer,
  type ToolCall,
  type Turn,
} from './tokenizer.ts';
export { type GroupCost, trainVocabulary } from './training/train-vocabulary.ts';
