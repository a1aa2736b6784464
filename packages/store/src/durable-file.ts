/**
 * How a file comes to be: written beside its place under a temporary name, flushed, renamed into place, and the folder
 * flushed. A crash leaves either no file, or the whole one, or a temporary file that the next start removes.
 */
import { copyFile, open } from 'node:fs/promises';
import { dirname } from 'node:path';
import {
  flushFile as flush,
  flushFolderSync,
  removeFile,
  whenFree,
  writeWholeFile,
} from '@murmuration/system';
import { storeErrorOf, translated } from './errors.ts';

/** How the names of files end that are not in place yet. */
export const temporarySuffix = '.tmp';

let temporaryCount = 0;

/** A name beside `path` that nobody else uses. */
export const temporaryName = (path: string): string =>
  `${path}.${process.pid}.${temporaryCount++}${temporarySuffix}`;

/**
 * Writes and flushes a file under a temporary name beside `path`; the caller renames it. Throws `StoreError`
 * `disk-full`.
 */
export async function stageFile(path: string, bytes: Uint8Array): Promise<string> {
  const temporary = temporaryName(path);
  try {
    await using file = await open(temporary, 'wx', 0o600);
    await file.writeFile(bytes);
    await file.sync();
    return temporary;
  } catch (error) {
    removeFile(temporary);
    throw storeErrorOf(error, path);
  }
}

/** Copies a file to a temporary name beside `target` (another file system); the caller renames it. */
export async function copyDurably(path: string, target: string): Promise<string> {
  const temporary = temporaryName(target);
  try {
    await whenFree(() => copyFile(path, temporary));
    await flush(temporary);
    return temporary;
  } catch (error) {
    removeFile(temporary);
    throw storeErrorOf(error, target);
  }
}

/** Flushes a file that another process wrote. */
export async function flushFile(path: string): Promise<void> {
  try {
    await flush(path);
  } catch (error) {
    throw storeErrorOf(error, path);
  }
}

/** Writes a small file whole, readable by its owner only; durable when it returns. */
export function writeFileDurably(path: string, text: string): void {
  translated(path, () => {
    writeWholeFile(path, text, { temporary: temporaryName(path), mode: 0o600 });
    flushFolderSync(dirname(path));
  });
}
