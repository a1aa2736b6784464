/** An export replaces only files that an export of the same data directory wrote, and that nobody has changed since. */
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeWholeFile } from '@murmuration/system';
import { RunError } from '../../errors.ts';

const listIn = (directory: string): string => join(directory, 'exported');

function stampOf(path: string): string | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  return stats && `${stats.size} ${stats.mtimeMs} ${JSON.stringify(resolve(path))}`;
}

const stampsIn = (directory: string): readonly string[] =>
  existsSync(listIn(directory)) ? readFileSync(listIn(directory), 'utf8').split('\n') : [];

/** Throws `RunError` `store-exists`. */
export function checkOwnFiles(directory: string, paths: readonly string[]): void {
  const known = stampsIn(directory);
  const path = paths.find((each) => existsSync(each) && !known.includes(stampOf(each) as string));
  if (path !== undefined)
    throw new RunError(
      `Cannot export to ${path}: it exists, and is not an earlier export of this peer or has changed since. ` +
        'Choose another name, or move it.',
      { code: 'store-exists', path },
    );
}

const stampsKept = 1_000;

/** Without room for the note, the next export only refuses these files. */
export function noteOwnFiles(directory: string, paths: readonly string[]): void {
  const stamps = [...stampsIn(directory), ...paths.flatMap((path) => stampOf(path) ?? [])];
  const list = listIn(directory);
  try {
    writeWholeFile(list, stamps.slice(-stampsKept).join('\n'), { temporary: `${list}.${process.pid}.0.tmp` });
  } catch (error) {
    if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
