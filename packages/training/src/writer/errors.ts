import { FactError } from '@murmuration/base';

export type WriterErrorCode =
  /** The prompt or a sampling option is invalid. */
  | 'bad-option'
  /** The tokenizer has no chat template. */
  | 'no-conversations'
  /** The logits are NaN or infinite. */
  | 'not-finite'
  /** The prompt fills the context window. */
  | 'too-long'
  /** The model was closed. */
  | 'closed';

/** Text cannot be generated. */
export class WriterError extends FactError<WriterErrorCode> {}
