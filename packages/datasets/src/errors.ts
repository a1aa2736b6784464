import { EngineError, type EngineErrorCode, FactError } from '@murmuration/base';
import { isHeld } from '@murmuration/files';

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

export type DocumentsErrorCode =
  /** The paths do not exist or contain no text. */
  | 'no-documents'
  /** There are too many files or too much text. */
  | 'too-much-text'
  /** A file that should contain records has none. */
  | 'no-records'
  /** A record lacks the field that identifies its privacy unit. */
  | 'no-unit';

/** Documents cannot be read. */
export class DocumentsError extends FactError<DocumentsErrorCode> {}

/** Thrown by readers: a file without text that can be read. The message is the reason that people are told. */
export class LeftOut extends Error {}

/** What an owner has to name: the languages of columns, or the columns of prompt, answer or text. */
export type Question = 'languages' | 'columns';

/** Thrown by readers: a file that can be read once its owner has answered. */
export class Ambiguous extends LeftOut {
  readonly question: Question;

  constructor(question: Question, reason: string) {
    super(reason);
    this.question = question;
  }
}

/** Thrown by readers: a file that is too large to be read at once. */
export class TooLong extends LeftOut {}

/** Thrown by readers: a file whose texts may belong to anybody. It ends the reading, since nothing is guessed. */
export class WithoutUnit extends Error {}

/** Whoever takes the texts failed, by `cause`: no file is to blame, and none can be read. */
export class TakerFailed extends Error {}

/** What parsers say of what they found, without the excerpt in V8's message, which may have a credential. */
export const inOneLine = (message: string): string =>
  message
    .replace(/, (\.{3})?".*"(\.{3})? is not valid JSON$/s, '')
    .replace(/\s+/g, ' ')
    .slice(0, 100);

export const heldReason = 'not readable: locked by another program, or not downloaded from the cloud';

/** What people are told of a file that could not be read. */
export function reasonOf(error: unknown): string {
  if (error instanceof LeftOut) return error.message;
  if (isHeld(error)) return heldReason;
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return 'not readable: this user has no permission';
  return code === 'ENOENT' ? 'vanished before it was read' : `not readable: ${message}`;
}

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

/** What `batches/` throws for an error of an earlier stage. Other errors are returned unchanged. */
export function engineErrorOf(error: unknown): unknown {
  if (!(error instanceof DocumentsError || error instanceof ImagesError || error instanceof CorpusError))
    return error;
  const facts = error instanceof ImagesError ? {} : error.facts;
  const code = engineCodes[error.code] ?? 'bad-data-path';
  return new EngineError(error.message, { ...facts, code }, { cause: error });
}
