import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { RunError } from '../errors.ts';

/** As the engine reads paths: what has one of these may be a pattern such as `texts/*.md`. */
const patternMarks = /[*?[{]/;

/**
 * The paths of an option so that they mean the same in every folder, since a peer remembers them. Throws `RunError`
 * `bad-option` where nothing is.
 */
export function settledDataPaths(paths: readonly string[], option = 'the data'): string[] {
  const missing = paths.find((path) => !patternMarks.test(path) && !existsSync(path));
  if (missing !== undefined)
    throw new RunError(`Cannot read ${option}: there is no file or folder at ${missing}`, {
      code: 'bad-option',
      path: missing,
    });
  return paths.map((path) => resolve(path));
}
