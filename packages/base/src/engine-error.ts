import { type ErrorFacts, FactError } from './errors.ts';

export type EngineErrorCode =
  /** A data path is missing, unreadable or contains no usable data. */
  | 'bad-data-path'
  /** The text is too short for one sample. */
  | 'too-little-text'
  /** There are too many files or too much text. */
  | 'too-much-text'
  /** There are too few rows for a training and a validation split. */
  | 'too-little-data'
  /** The samples do not match the model's inputs. */
  | 'bad-samples'
  /** Training or evaluation was requested without data. */
  | 'no-data'
  /** The engine does not hold the model whose metrics were requested. */
  | 'other-model'
  /** The model's graph cannot be loaded or run. */
  | 'bad-graph'
  /** The tokenizer is missing, damaged, unsupported or does not match the model. */
  | 'bad-tokenizer'
  /** ONNX Runtime cannot be loaded on this machine. */
  | 'no-runtime'
  /** The device cannot run the model, or computes wrong gradients. */
  | 'device-failed'
  /** The model has too many trainable parameters. */
  | 'too-many-parameters'
  /** The operation requires a text model. */
  | 'not-a-text-model'
  /** A weights file that the run requires was not supplied. */
  | 'missing-weights'
  /** The initial parameters do not match the run's hash. */
  | 'bad-initial-state'
  /** The checkpoint belongs to a different run or optimizer. */
  | 'foreign-checkpoint'
  /** Checkpoints are written faster than they can be copied. */
  | 'busy'
  /** Parameters or logits are NaN or infinite. */
  | 'not-finite'
  /** No inner step was taken since the last delta. */
  | 'nothing-to-encode'
  /** A delta from this block is pending, or too many deltas are. */
  | 'already-sent'
  /** The call refers to a block other than the current one. */
  | 'unknown-parent'
  /** Only the newest applied block can be undone. */
  | 'not-undoable'
  /** Too many applied blocks are not final yet. */
  | 'undo-limit'
  /** A delta that a block requires is missing. */
  | 'missing-blob'
  /** A delta in a block is invalid. */
  | 'bad-blob'
  /** A snapshot has the wrong size or hash. */
  | 'bad-snapshot'
  /** The prompt or a generation setting is invalid. */
  | 'bad-prompt'
  /** The engine is not open yet. */
  | 'not-open'
  /** The engine is already open. */
  | 'already-open'
  /** The engine is closed. */
  | 'closed'
  /** Too many calls are pending. */
  | 'too-many-calls'
  /** The disk is full. */
  | 'disk-full'
  /** A file operation failed. */
  | 'disk'
  /** The engine exited unexpectedly. */
  | 'engine-died'
  /** The operation needs more memory than is available or allowed. */
  | 'too-much-memory'
  /** A model check exceeded its time limit. */
  | 'timed-out'
  /** The trainer does not start or cannot train this run. */
  | 'trainer-failed'
  /** Another step or delta would exceed the privacy budget. */
  | 'budget-spent'
  /** The privacy guarantee cannot be met for this data or model. */
  | 'bad-privacy'
  /** An unexpected error occurred: a bug. */
  | 'internal';

/** The engine (the training process) failed or rejected a call. */
export class EngineError extends FactError<EngineErrorCode> {}

/** An `EngineError` as data. */
export interface ErrorMessage {
  readonly message: string;
  readonly facts: ErrorFacts<string>;
}

/** Facts travel as structured clones; an error that has none is a defect, told with its stack. */
export const toErrorMessage = (error: unknown): ErrorMessage =>
  error instanceof FactError
    ? { message: error.message, facts: error.facts }
    : {
        message: error instanceof Error ? (error.stack ?? error.message) : String(error),
        facts: { code: 'internal' },
      };

/** The error that another process sent. */
export const toEngineError = ({ message, facts }: ErrorMessage): EngineError =>
  new EngineError(message, { ...facts, code: facts.code as EngineErrorCode });
