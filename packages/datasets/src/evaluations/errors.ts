import { FactError } from '@murmuration/base';

export type EvaluationErrorCode =
  /** The file is not an evaluation set, or contains an invalid record. */
  | 'bad-set'
  /** A pattern for matching generated text is invalid. */
  | 'bad-pattern';

/** An evaluation set is invalid. */
export class EvaluationError extends FactError<EvaluationErrorCode> {}
