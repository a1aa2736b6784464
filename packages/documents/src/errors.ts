import { FactError } from '@murmuration/base';
import { isHeld } from '@murmuration/system';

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
