import { FactError } from '@murmuration/base';

export type CheckpointErrorCode =
  /** The path does not contain a model checkpoint. */
  | 'no-checkpoint'
  /** A file is damaged or incomplete. */
  | 'bad-checkpoint'
  /** The architecture or weight format is not supported. */
  | 'unknown-architecture'
  /** The output format cannot represent this model. */
  | 'unfit';

/** A model on disk cannot be read or written. */
export class CheckpointError extends FactError<CheckpointErrorCode> {}
