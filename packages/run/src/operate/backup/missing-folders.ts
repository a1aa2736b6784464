import { existsSync } from 'node:fs';
import { dirname } from 'node:path';

/** Folders on the way to a path that are not there yet, the innermost first. */
export const missingFolders = (path: string): string[] =>
  existsSync(path) ? [] : [path, ...missingFolders(dirname(path))];
