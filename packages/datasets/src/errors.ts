import { EngineError, type EngineErrorCode, FactError } from '@murmuration/base';
import { DocumentsError, type DocumentsErrorCode } from '@murmuration/documents';

export type DataErrorCode =
  /** The text is empty. */
  | 'no-text'
  /** The text is too short for the validation split or for one sample. */
  | 'too-little-text'
  /** There are too few rows for a training and a validation split. */
  | 'too-little-data'
  /** The file is not a row-major, little-endian `.npy` array of a supported type. */
  | 'bad-array'
  /** An option, position or array is out of range. */
  | 'bad-input';

/** Text or arrays cannot be used for training or evaluation. */
export class DataError extends FactError<DataErrorCode> {}

export type ImagesErrorCode =
  /** The path does not exist or contains no readable images. */
  | 'no-pictures'
  /** There are too many images. */
  | 'too-many-pictures'
  /** The images have no class folder or label column. */
  | 'no-labels'
  /** The images lack the column that identifies their privacy unit. */
  | 'no-units'
  /** Class names cannot be mapped to class numbers. */
  | 'unknown-classes'
  /** An image is damaged, empty, missing, too large or in an unsupported format. */
  | 'unreadable-picture'
  /** The image decoder is not installed or does not support this machine. */
  | 'no-decoder';

/** Images cannot be read. */
export class ImagesError extends FactError<ImagesErrorCode> {}

export type CorpusErrorCode =
  /** The disk has no space for the tokens. */
  | 'disk-full'
  /** A file operation failed. */
  | 'disk';

/** Tokenized text cannot be stored. */
export class CorpusError extends FactError<CorpusErrorCode> {}

/** A failed file operation in the token cache. */
export function diskError(cause: unknown, action: string, path: string): CorpusError {
  if (cause instanceof CorpusError) return cause;
  const { code: errno, message } = cause as NodeJS.ErrnoException;
  const isFull = errno === 'ENOSPC' || errno === 'EDQUOT';
  return new CorpusError(
    isFull
      ? `Cannot ${action} ${path}: no space left on the disk. Free some space and try again.`
      : `Cannot ${action} ${path}: ${message}`,
    { code: isFull ? 'disk-full' : 'disk', path, errno },
    { cause },
  );
}

const engineCodes: Partial<Record<DocumentsErrorCode | ImagesErrorCode | CorpusErrorCode, EngineErrorCode>> =
  {
    'too-much-text': 'too-much-text',
    'no-unit': 'bad-privacy',
    'no-units': 'bad-privacy',
    'unreadable-picture': 'bad-samples',
    'disk-full': 'disk-full',
    disk: 'disk',
  };

/** Throws, or rejects with, the `engineErrorOf` of what the work does. */
export function withEngineErrors<Result>(work: () => Result): Result {
  try {
    const result = work();
    return result instanceof Promise
      ? (result.catch((error) => Promise.reject(engineErrorOf(error))) as Result)
      : result;
  } catch (error) {
    throw engineErrorOf(error);
  }
}

/** What `batches/` throws for an error of an earlier stage. Other errors are returned unchanged. */
export function engineErrorOf(error: unknown): unknown {
  if (!(error instanceof DocumentsError || error instanceof ImagesError || error instanceof CorpusError))
    return error;
  const facts = error instanceof ImagesError ? {} : error.facts;
  const code = engineCodes[error.code] ?? 'bad-data-path';
  return new EngineError(error.message, { ...facts, code }, { cause: error });
}
