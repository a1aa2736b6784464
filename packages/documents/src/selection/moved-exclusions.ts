/** Carries excluded paths from a folder to its new place. */
import { globSync, statSync } from 'node:fs';
import { dirname, join, resolve, win32 } from 'node:path';
import type { FileSettings } from '@murmuration/base';
import { archiveOf, inArchive } from '../source/zip-archive.ts';
import { isPresent } from '../source/zip-folder.ts';
import { folderOfPattern, hasWildcard, isWithin, upFrom } from './folders.ts';

export type ChosenFiles = FileSettings & { readonly data?: readonly string[] | undefined };

/** A backup may come from another system. */
export const namesIn = (path: string): string[] => path.split(/[\\/]/).filter(Boolean);

function folderOf(path: string): string {
  if (inArchive(path) instanceof Map) return resolve(path);
  if (archiveOf(path)) return resolve(dirname(path));
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats) return folderOfPattern(path);
  return resolve(stats.isDirectory() ? path : dirname(path));
}

/**
 * Where an excluded path lies in a folder that replaces its own: at the same place below it, or else wherever the longest
 * end of the path leads. A bare `*` from `private/*` is no such end.
 */
function counterpartOf(path: string, from: readonly string[], folder: string): string | undefined {
  const names = namesIn(path);
  const same = from.filter((old) => isWithin(dirname(path), old)).map((old) => namesIn(old).length);
  const ends = [...names.keys()].filter((at) => !names[at]?.startsWith('*'));
  const [place] = [...same, ...ends]
    .map((at) => names.slice(at).join('/'))
    .filter(
      (end) =>
        isPresent(join(folder, end)) || (hasWildcard(end) && globSync(end, { cwd: folder }).length > 0),
    );
  return place && join(folder, place);
}

/** What a relative pattern stands for if it begins with the folder's own name, as `notes/diary.md` does. */
const pathsOf = (pattern: string, folder: string): string[] =>
  upFrom(dirname(folder))
    .map((above) => join(above, pattern))
    .filter((path) => isWithin(dirname(path), folder));

/** The excluded paths of the saved data, in the data that take their place. The old paths stay, since a drive may return. */
export function movedExclusions(
  exclude: readonly string[],
  data: readonly string[],
  saved: ChosenFiles,
): string[] {
  const [earlier, from] = [new Set(saved.exclude), saved.data ?? []];
  const present = [...new Set(data.filter((root) => from.includes(root)).map(folderOf))];
  const added = [...new Set(data.filter((root) => !from.includes(root)).map(folderOf))];
  const stays = (path: string): boolean =>
    isPresent(path) && present.some((folder) => isWithin(path, folder));
  return exclude
    .filter((pattern) => earlier.has(pattern))
    .flatMap((pattern) =>
      win32.isAbsolute(pattern) ? pattern : from.flatMap((folder) => pathsOf(pattern, folder)),
    )
    .filter((path) => !stays(path))
    .flatMap((path) =>
      added
        .filter((folder) => !isWithin(path, folder))
        .flatMap((folder) => counterpartOf(path, from, folder) ?? []),
    );
}
