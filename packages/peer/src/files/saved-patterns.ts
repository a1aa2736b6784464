import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { FileSettings } from '@murmuration/base';
import { patternsOf, problemOfPatterns } from '@murmuration/base';
import { type ChosenFiles, movedExclusions } from '@murmuration/documents';
import { PeerError } from '../errors.ts';

/** The next start may be in another working directory. */
const settled = (pattern: string): string => (/^\.\.?([\\/]|$)/.test(pattern) ? resolve(pattern) : pattern);

/** Those of a start. An exclusion also holds for other data, but the consent of an inclusion does not. */
export function settledPatterns(
  { data, exclude, include }: ChosenFiles,
  saved: ChosenFiles = {},
): FileSettings {
  const hasSameData = !data || isDeepStrictEqual(data, saved.data);
  const patterns = patternsOf(
    { exclude: exclude?.map(settled), include: include?.map(settled) },
    hasSameData ? saved : { exclude: saved.exclude },
  );
  if (hasSameData || !patterns.exclude) return patterns;
  return patternsOf({ exclude: movedExclusions(patterns.exclude, data, saved) }, patterns);
}

/** Leaves out whatever one of the two leaves out. */
export const stricterPatterns = (one: FileSettings, other: FileSettings): FileSettings =>
  patternsOf(
    { exclude: one.exclude, include: one.include?.filter((pattern) => other.include?.includes(pattern)) },
    { exclude: other.exclude },
  );

/** Throws `PeerError` `bad-settings` unless the data are text. */
export function checkPatterns(kind: string, settings: FileSettings): void {
  const problem = problemOfPatterns(kind, settings);
  if (problem) throw new PeerError(problem, { code: 'bad-settings' });
}
