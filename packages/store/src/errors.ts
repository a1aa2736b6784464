import { FactError } from '@murmuration/base';
import { heldFileOf, isLocked } from '@murmuration/system';

export type StoreErrorCode =
  /** Another process is using the data directory; `facts.pid` identifies it. */
  | 'locked'
  /** The data directory belongs to a different run. */
  | 'other-run'
  /** The key differs from the one that the ledger was written with. */
  | 'other-peer'
  /** The data directory has no ledger to read. */
  | 'missing'
  /** The key file is invalid, or contains a spare key. */
  | 'bad-key'
  /** Other users can read the key file. */
  | 'key-permissions'
  /** A file is damaged. */
  | 'corrupt'
  /** The data directory has an unsupported format version. */
  | 'unknown-version'
  /** A new data directory, backup or export would be inside the portable program's folder, which an update replaces. */
  | 'in-program-folder'
  /** The disk is full. */
  | 'disk-full'
  /** Access was denied. */
  | 'no-access'
  /** The data directory is read-only. */
  | 'read-only'
  /** A ledger entry does not follow the last one. */
  | 'gap'
  /** A different ledger entry is already stored for this round. */
  | 'conflict'
  /** A blob does not match its hash. */
  | 'bad-blob'
  /** The data directory was closed. */
  | 'closed'
  /** A file operation failed. */
  | 'io';

/** A data directory cannot be read or written. */
export class StoreError extends FactError<StoreErrorCode> {}

const codesOfSystem: Readonly<Record<string, StoreErrorCode>> = {
  ENOSPC: 'disk-full',
  EDQUOT: 'disk-full',
  EACCES: 'no-access',
  EPERM: 'no-access',
  EROFS: 'no-access',
};

/** SQLite's result codes (https://sqlite.org/rescode.html). */
const codesOfSqlite: Readonly<Record<number, StoreErrorCode>> = {
  3: 'no-access',
  8: 'read-only',
  11: 'corrupt',
  13: 'disk-full',
  14: 'no-access',
  26: 'corrupt',
  // SQLITE_IOERR_SHMSIZE: the index of the write-ahead log cannot grow.
  4874: 'disk-full',
};

const advice: Partial<Record<StoreErrorCode, string>> = {
  'disk-full': 'The disk is full; no stored data was lost. Free some space and start again.',
  'no-access': 'This user has no access. Run as the owner of the data directory, or use another directory.',
  'read-only':
    'SQLite needs write access, even to read. Run as the owner of the data directory, or use a copy of it.',
  corrupt: 'The file is damaged. Restore a backup, or join the run again with an empty data directory.',
};

/** Says what an error of the file system or of SQLite means for the file at `path`. */
export function storeErrorOf(cause: unknown, path: string): StoreError {
  if (cause instanceof StoreError) return cause;
  const { code, errcode, message } = cause as { code?: string; errcode?: number; message?: string };
  const meaning =
    errcode !== undefined
      ? (codesOfSqlite[errcode] ?? codesOfSqlite[errcode & 0xff] ?? 'io')
      : code === 'ERR_INVALID_STATE'
        ? 'closed'
        : (codesOfSystem[code ?? ''] ?? 'io');
  // SQLite reports a held file as one that cannot be opened, or is read-only.
  const heldFile =
    errcode === undefined
      ? heldFileOf(cause, path)
      : ['', '-wal', '-shm'].map((end) => path + end).find((file) => isLocked(file));
  const hint = heldFile ? 'Another program is using the file. Try again later.' : advice[meaning];
  return new StoreError(
    `Cannot use ${path}: ${message ?? String(cause)}${hint ? `. ${hint}` : ''}`,
    { code: meaning, path, ...(heldFile && { heldFile }) },
    { cause },
  );
}

/** Runs `work`, and throws its error as a `StoreError` about the file at `path`. */
export function translated<Result>(path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw storeErrorOf(error, path);
  }
}

export function requireWritable({
  readOnly,
  directory,
}: {
  readonly readOnly?: boolean;
  readonly directory: string;
}): void {
  if (readOnly)
    throw new StoreError(`Cannot write to ${directory}: it was opened read-only.`, {
      code: 'read-only',
      directory,
    });
}
