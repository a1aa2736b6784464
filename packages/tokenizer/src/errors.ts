import { FactError } from '@murmuration/base';

export type TokenizerErrorCode =
  /** No tokenizer was found. */
  | 'no-tokenizer'
  /** The tokenizer's files must be converted first. */
  | 'old-format'
  /** The file is too large or is not a supported tokenizer. */
  | 'bad-tokenizer'
  /** The chat template rejects the conversation or does not terminate. */
  | 'bad-conversation';

/** A tokenizer cannot be loaded or applied. */
export class TokenizerError extends FactError<TokenizerErrorCode> {}
