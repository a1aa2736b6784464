import { FactError } from '@murmuration/base';

export type CorpusErrorCode =
  /** The disk has no space for the tokens. */
  | 'disk-full'
  /** A file operation failed. */
  | 'disk';

/** Tokenized text cannot be stored. */
export class CorpusError extends FactError<CorpusErrorCode> {}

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
