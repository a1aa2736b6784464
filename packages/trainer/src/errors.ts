import { FactError } from '@murmuration/base';

export type TrainerErrorCode =
  /** The trainer cannot be started. */
  | 'not-started'
  /** The trainer reports that it cannot train this run. */
  | 'refused'
  /** The trainer exited unexpectedly. */
  | 'ended'
  /** The trainer did not respond in time. */
  | 'silent'
  /** The trainer violated the trainer protocol. */
  | 'nonsense'
  /** An attached job's change is far larger than its earlier ones. */
  | 'diverged'
  /** The operating system lacks Unix sockets and signals. */
  | 'wrong-system'
  /** The disk is full. */
  | 'disk-full'
  /** A file operation failed. */
  | 'disk'
  /** The trainer was closed. */
  | 'closed';

/** An external trainer failed. */
export class TrainerError extends FactError<TrainerErrorCode> {}

export function diskError(cause: unknown, action: string, path: string): TrainerError {
  if (cause instanceof TrainerError) return cause;
  const { code: errno, message } = cause as NodeJS.ErrnoException;
  const isFull = errno === 'ENOSPC' || errno === 'EDQUOT';
  return new TrainerError(
    isFull
      ? `Cannot ${action} ${path}: no space left on the disk. Free some space and try again.`
      : `Cannot ${action} ${path}: ${message}`,
    { code: isFull ? 'disk-full' : 'disk', path, errno },
    { cause },
  );
}
