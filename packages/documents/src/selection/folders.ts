import { dirname, relative, resolve, sep } from 'node:path';

/** The absolute path itself, then each folder above it. */
export function upFrom(path: string): string[] {
  const above = dirname(path);
  return above === path ? [path] : [path, ...upFrom(above)];
}

export const hasWildcard = (pattern: string): boolean => /[*?[{]/.test(pattern);

/** The folder in which a pattern such as `texts/*.md` searches. */
export const folderOfPattern = (pattern: string): string =>
  hasWildcard(pattern) ? folderOfPattern(dirname(pattern)) : resolve(pattern);

/** As ignore rules expect a path: with `/`, which also ends a folder's. macOS decomposes accents in names. */
export const nameIn = (folder: string, path: string, isFolder: boolean): string =>
  `${relative(folder, path).replaceAll(sep, '/').normalize()}${isFolder ? '/' : ''}`;

/** Whether an absolute path is the folder, or lies below it. */
export const isWithin = (path: string, folder: string): boolean =>
  `${path}${sep}`.startsWith(folder.endsWith(sep) ? folder : folder + sep);
