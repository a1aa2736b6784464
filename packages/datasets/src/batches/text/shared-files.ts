/** Whether two lists of paths stand for some of the same files, by whatever names. */
import { existsSync, globSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { isWithin } from '@murmuration/documents';
import { pathKeys } from '@murmuration/system';

/** Where a path leads, links followed; a pattern such as `texts/*.md` leads to all that it matches. */
function placesOf(path: string): string[] {
  if (existsSync(path)) return [realpathSync(path)];
  const matches = /[*?[{]/.test(path) ? globSync(path) : [];
  return matches.length > 0 ? matches.map((match) => realpathSync(match)) : [resolve(path)];
}

/** True when a file or folder of one list is, holds, or lies in one of the other. */
export function shareFiles(paths: readonly string[], others: readonly string[]): boolean {
  const keyOf = pathKeys();
  const places = others.flatMap(placesOf).map(keyOf);
  return paths
    .flatMap(placesOf)
    .map(keyOf)
    .some((path) => places.some((other) => isWithin(path, other) || isWithin(other, path)));
}
