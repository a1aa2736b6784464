import { statfsSync } from 'node:fs';
import { GiB } from '@murmuration/base';
import { roomLeftBytes } from '../defaults.ts';
import { CorpusError } from '../errors.ts';

const inGiB = (bytes: number): string => `${(bytes / GiB).toFixed(1)} GiB`;

/** The tokens of a file that is read now. */
interface FileTokens {
  readonly path: string;
  readonly written: number;
  /** As far as its beginning can tell. */
  readonly left: number;
}

/**
 * Throws `CorpusError` `disk-full` where the rest of a file does not fit: better at its beginning than after hours. The
 * next files are not counted, since they may be films as well as text. `kept`: bytes of all tokens that are there.
 */
export function checkRoom(directory: string, kept: number, { path, written, left }: FileTokens): void {
  const { bavail, bsize } = statfsSync(directory);
  const free = bavail * bsize;
  const needed = left + Math.min(roomLeftBytes, kept + left) - free;
  if (needed <= 0) return;
  throw new CorpusError(
    `Not enough disk space in ${directory}: the tokens of ${path} need about ${inGiB(written + left)}, ` +
      `and the disk is ${inGiB(needed)} short. Free some space, or use less text. ` +
      'Files that are already tokenized are kept.',
    { code: 'disk-full', path: directory, free, needed },
  );
}
