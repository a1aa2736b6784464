import { FactError } from '@murmuration/base';

export type VocabularyErrorCode =
  /** The vocabulary size is out of range. */
  | 'bad-vocabulary-size'
  /** There is too little text for the vocabulary size. */
  | 'too-little-text';

/** A tokenizer cannot be trained. */
export class VocabularyError extends FactError<VocabularyErrorCode> {}
