import { mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { diskError } from './disk-error.ts';
import { removeFile } from './remove.ts';
import { writeWholeFile } from './whole-file.ts';

const temporarySuffix = '.partial';

/** Writes a file atomically, and creates its folder. Throws `EngineError` `disk-full`, `disk`. */
export function saveFile(
  path: string,
  bytes: Uint8Array | Iterable<Uint8Array>,
  { isFlushed = true } = {},
): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeWholeFile(path, bytes, { temporary: `${path}${temporarySuffix}`, isFlushed });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
}

/** Removes a folder's files that match, but the `kept` given ones, and what a killed process left half-written. */
export function removeFilesBut(directory: string, kept: ReadonlySet<string>, pattern: RegExp): void {
  for (const name of readdirSync(directory)) {
    const whole = basename(name, temporarySuffix);
    if (pattern.test(whole) && !kept.has(name)) removeFile(join(directory, name));
  }
}
