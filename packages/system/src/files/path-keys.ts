/**
 * Many file systems ignore letter case and Unicode normalization. Only a folder's listing shows the true name on all of
 * them: on Linux, `realpath` keeps the typed one, and FUSE gives each spelling its own inode number.
 */

import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { namesIn } from './file-names.ts';

const fold = (name: string): string => name.normalize('NFD').toLowerCase().toUpperCase().normalize('NFD');

/**
 * Returns a function that gives all spellings of an absolute path the same key, as far as the path exists. It lists each
 * folder once, so use it for one comparison.
 */
export function pathKeys(): (path: string) => string {
  const listings = new Map<string, Map<string, string[]>>();
  return function keyOf(path: string): string {
    const [folder, name] = [dirname(path), basename(path)];
    if (folder === path) return fold(path);
    const listing = listings.get(folder) ?? Map.groupBy(namesIn(folder), fold);
    listings.set(folder, listing);
    const listed = listing.get(fold(name)) ?? [];
    return join(keyOf(folder), listed.includes(name) || !existsSync(path) ? name : (listed[0] ?? fold(name)));
  };
}
