import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { CheckpointError } from '../../errors.ts';

/** A file while it is open. */
export interface FileBytes {
  readonly path: string;
  readonly size: number;
  /** Fills the target from that place on. */
  read(from: number, target: Uint8Array): void;
}

/**
 * Opens a file for as long as `use` runs.
 *
 * @throws CheckpointError `bad-checkpoint` where it has no more bytes
 */
export function withFile<Result>(path: string, use: (file: FileBytes) => Result): Result {
  const descriptor = openSync(path, 'r');
  try {
    const { size } = fstatSync(descriptor);
    return use({
      path,
      size,
      read(from, target) {
        for (let done = 0; done < target.length;) {
          const count = readSync(descriptor, target, done, target.length - done, from + done);
          if (count === 0) throw cutError(path, from + target.length, size);
          done += count;
        }
      },
    });
  } finally {
    closeSync(descriptor);
  }
}

/** A file that should have more bytes. */
export const cutError = (path: string, expected: number, size: number): CheckpointError =>
  new CheckpointError(
    `${path} is truncated or damaged: it has ${size.toLocaleString('en')} bytes, but needs at least ` +
      `${expected.toLocaleString('en')}. Download it again.`,
    { code: 'bad-checkpoint', path, expected, size },
  );

/** A file that says what cannot be. */
export const damagedError = (path: string, problem: string): CheckpointError =>
  new CheckpointError(`${path} is damaged: ${problem}. Download it again.`, {
    code: 'bad-checkpoint',
    path,
  });
