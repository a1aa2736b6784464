import { EngineError } from '@murmuration/base';

/** A file operation's error as facts: a full disk has its own code. */
export function diskError(cause: unknown, action: string, path: string): EngineError {
  const { code: errno, message } = cause as NodeJS.ErrnoException;
  const full = errno === 'ENOSPC' || errno === 'EDQUOT';
  const reason =
    errno === 'ENOENT'
      ? 'no such file or directory. Check the path.'
      : errno === 'EISDIR'
        ? 'it is a directory. Specify a file.'
        : message;
  return new EngineError(
    full
      ? `Cannot ${action} ${path}: no space left on the disk. Free some space and try again.`
      : `Cannot ${action} ${path}: ${reason}`,
    { code: full ? 'disk-full' : 'disk', path, errno },
    { cause },
  );
}
