/** Files, folders and glob patterns, as `--data` takes them. */
import { existsSync, globSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { pathKeys } from '@murmuration/system';

/** The files and folders that exist now. */
export const expand = (path: string): readonly string[] =>
  existsSync(path) ? [path] : /[*?[{]/.test(path) ? globSync(path) : [];

/** Each path as it is written and, if it exists, as it really is: a symbolic link may lead elsewhere later. */
export const namesOf = (paths: readonly string[]): readonly string[] => [
  ...new Set(paths.flatMap((path) => [...(existsSync(path) ? [realpathSync(path)] : []), resolve(path)])),
];

const withParents = (path: string): readonly string[] =>
  dirname(path) === path ? [path] : [path, ...withParents(dirname(path))];

/** A test of whether a path is one of these, within one, or around one. */
export function overlapWith(paths: readonly string[]): (other: string) => boolean {
  const keyOf = pathKeys();
  const placesOf = (path: string): readonly string[] => namesOf([path, ...expand(path)]).map(keyOf);
  const places = new Set(paths.flatMap(placesOf));
  const around = new Set([...places].flatMap(withParents));
  return (other) =>
    placesOf(other).some((place) => around.has(place) || withParents(place).some((each) => places.has(each)));
}
