/** Files that are there whole or not at all. */
import { mkdirSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { diskError, flushFile as flush, removeFile, writeWholeFile as writeWhole } from '@murmuration/files';

const temporarySuffix = '.partial';

/** Writes a file durably under another name, then renames it. Throws `EngineError` `disk-full`, `disk`. */
export const writeWholeFile = (path: string, bytes: Uint8Array): void => write(path, bytes, true);

/** The same, but for somebody else to flush: a file whose name tells what it must hold. */
export const writeFileOnce = (path: string, bytes: Uint8Array): void => write(path, bytes, false);

function write(path: string, bytes: Uint8Array, isFlushed: boolean): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeWhole(path, bytes, { temporary: `${path}${temporarySuffix}`, isFlushed });
  } catch (error) {
    throw diskError(error, 'write', path);
  }
}

/** Waits until what was written to a file is on the disk. Throws `EngineError` `disk-full`, `disk`. */
export async function flushFile(path: string): Promise<void> {
  try {
    await flush(path);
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
