import { FactError } from '@murmuration/base';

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

/** Thrown by readers: a file that is too large to be read at once. */
export class TooLong extends LeftOut {}

/** Thrown by readers: a file whose texts may belong to anybody. It ends the reading, since nothing is guessed. */
export class WithoutUnit extends Error {}

/** Whoever takes the texts failed, by `cause`: no file is to blame, and none can be read. */
export class TakerFailed extends Error {}

/** What parsers say of what they found, which may have line ends. */
export const inOneLine = (message: string): string => message.replace(/\s+/g, ' ').slice(0, 100);

/** What people are told of a file that could not be read. */
export function reasonOf(error: unknown): string {
  if (error instanceof LeftOut) return error.message;
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'EACCES' || code === 'EPERM') return 'not readable: this user has no permission';
  return code === 'ENOENT' ? 'vanished before it was read' : `not readable: ${message}`;
}
