/**
 * Removal by `unlink` and `rmdir`: on Windows `rmSync` of some releases of Node 24 does nothing, or ends the process,
 * where a path has letters beyond ASCII, as many a user's home folder does.
 */
import { lstatSync, readdirSync, rmdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type FileSystem, fileSystem } from './file-system.ts';
import { mayBeHeld } from './held-error.ts';
import { whenFreeSync } from './held-files.ts';

/**
 * Removes a file that nobody needs any more, if it is there. On Windows one that another program holds stays: the
 * caller must not mind, or meet it again the next time.
 */
export function removeFile(path: string, { unlink, platform }: FileSystem = fileSystem): void {
  try {
    unlink(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' && !mayBeHeld(error, platform)) throw error;
  }
}

/** Removes a file, or a folder with all that is in it, if it is there. Throws for what does not go. */
export function removeTree(path: string, system: FileSystem = fileSystem): void {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (!found) return;
  if (!found.isDirectory()) {
    whenFreeSync(() => system.unlink(path), system.platform);
    return;
  }
  for (const name of readdirSync(path)) removeTree(join(path, name), system);
  whenFreeSync(() => rmdirSync(path), system.platform);
}

/** For a folder that may be the user's: removes the files whose names match, and the folder if that leaves it empty. */
export function removeMatching(folder: string, isOurs: (name: string) => boolean): void {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return;
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (!entry.isDirectory() && isOurs(entry.name)) removeTree(join(folder, entry.name));
  if (readdirSync(folder).length === 0) removeTree(resolve(folder));
}
