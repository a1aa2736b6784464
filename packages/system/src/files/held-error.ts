/** Tells the errors that pass from those that last. A file is held if another program locks it, or a cloud service has its contents. */
import { closeSync, constants, openSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileSystem } from './file-system.ts';

interface FileError extends NodeJS.ErrnoException {
  readonly dest?: string;
  readonly facts?: { readonly path?: string; readonly heldFile?: string };
}

/** libuv has no names for Windows' `ERROR_CLOUD_FILE_*`, nor for EDEADLK, which macOS returns for a dataless file. */
const placeholderCodes: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  win32: ['UNKNOWN', 'ETIMEDOUT'],
  darwin: ['Unknown system error -11', 'EDEADLK', 'ETIMEDOUT'],
};

/** libuv's `UV_FS_O_EXLOCK` on Windows: fails if any program has the file open. */
const unshared = 0x1000_0000;

/** Whether a system call has failed because its file is held. */
export function isHeld(error: unknown, platform: NodeJS.Platform = fileSystem.platform): boolean {
  const { code = '' } = (error ?? {}) as FileError;
  return code === 'EBUSY' || (placeholderCodes[platform]?.includes(code) ?? false);
}

/** Windows also denies access to a file that is open or being deleted, and to its folder. */
export const mayBeHeld = (error: unknown, platform: NodeJS.Platform): boolean =>
  platform === 'win32' &&
  ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'].includes((error as FileError | undefined)?.code ?? '');

/** Tries to open a file, or those of a folder. Only on Windows: elsewhere, closing a file would drop SQLite's locks on it. */
export function isLocked(path: string, flags: number = constants.O_RDWR): boolean {
  if (fileSystem.platform !== 'win32') return false;
  try {
    if (statSync(path).isDirectory())
      return readdirSync(path).some((name) => isLocked(join(path, name), flags));
    closeSync(openSync(path, flags));
    return false;
  } catch (error) {
    return isHeld(error);
  }
}

/** The held file that has caused an error, if one has. The error of a read lacks the path: `named` stands in. */
export function heldFileOf(error: unknown, named?: string): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { facts, path = facts?.path ?? named, dest, syscall = '', cause } = error as FileError;
  if (facts?.heldFile) return facts.heldFile;
  if (isHeld(error)) return path;
  if (mayBeHeld(error, fileSystem.platform) && ['rename', 'unlink', 'rmdir'].includes(syscall))
    return [dest, path].find((each) => each !== undefined && isLocked(each, unshared));
  return heldFileOf(cause, path);
}

/** For a `catch` that takes a file for absent or damaged. */
export function throwIfHeld(error: unknown, path: string): void {
  if (heldFileOf(error, path)) throw Object.assign(error as Error, { path: heldFileOf(error, path) });
}
