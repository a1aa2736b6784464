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

export type ReasonCode =
  /** A hidden, temporary or system file. */
  | 'hidden'
  | 'excluded'
  /** By `.gitignore`, `.ignore` or Obsidian's settings. */
  | 'ignore-file'
  /** By another rule that `include` lifts. */
  | 'ignored'
  | 'account-data'
  | 'trash'
  | 'not-prose'
  | 'outside-link'
  | 'duplicate'
  | 'locked'
  /** Another error of the system, such as a missing permission. */
  | 'system-error'
  /** A ZIP file that is not among the paths itself. */
  | 'closed-zip'
  /** The filters leave nothing of it. */
  | 'private'
  | 'no-text'
  | 'others-mail'
  /** A chat that does not show its owner. */
  | 'no-owner'
  /** The named speaker or field is missing. */
  | 'no-speaker'
  | 'no-field'
  /** No field is recognized as the text, or several are. */
  | 'no-text-field'
  | 'several-fields'
  | 'unknown-languages'
  /** Only some of its rows are left out. */
  | 'rows';

/** Why a file, or rows of one, are left out. */
export interface Reason {
  /** For people. */
  readonly reason: string;
  /** For programs; absent for other reasons, such as a damaged file. */
  readonly code?: ReasonCode;
  /** Of `excluded`. */
  readonly pattern?: string;
  /** Of `duplicate`: the file that is read in its place. */
  readonly copyOf?: string;
  /** Of `no-owner` and `no-speaker`: those who wrote most, in that order. */
  readonly speakers?: readonly string[];
}

/** Thrown by readers: a file without text that can be read. The message is the reason that people are told. */
export class LeftOut extends Error {
  readonly facts: Omit<Reason, 'reason'>;

  constructor(reason: string, facts: LeftOut['facts'] = {}) {
    super(reason);
    this.facts = facts;
  }
}

/** What an owner has to name: the languages of columns, or the columns of prompt, answer or text. */
export type Question = 'languages' | 'columns';

/** Thrown by readers: a file that can be read once its owner has answered. */
export class Ambiguous extends LeftOut {
  get question(): Question {
    return this.facts.code === 'unknown-languages' ? 'languages' : 'columns';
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

/** Of a file that could not be read. */
export function reasonOf(error: unknown): Reason {
  if (error instanceof LeftOut) return { reason: error.message, ...error.facts };
  if (isHeld(error))
    return {
      reason: 'not readable: locked by another program, or not downloaded from the cloud',
      code: 'locked',
    };
  const { code, message, syscall } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return { reason: 'vanished before it was read' };
  const isDenied = code === 'EACCES' || code === 'EPERM';
  return {
    reason: `not readable: ${isDenied ? 'this user has no permission' : message}`,
    ...((isDenied || syscall) && { code: 'system-error' }),
  };
}
