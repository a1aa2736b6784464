/** How `exclude` and `include` combine with the saved ones, and where they apply. */
import type { FileSettings } from './local-settings.ts';

/** In place of a pattern, it removes the earlier ones. */
export const noPattern = 'none';

function added(saved: readonly string[] = [], given: readonly string[] = []): string[] | undefined {
  const all = [...saved, ...given];
  const kept = new Set(all.slice(all.lastIndexOf(noPattern) + 1));
  return kept.size > 0 ? [...kept] : undefined;
}

/** Given patterns add to the saved ones, so that one exclusion never replaces another. */
export const patternsOf = (given: FileSettings, saved: FileSettings = {}): FileSettings => ({
  exclude: added(saved.exclude, given.exclude),
  include: added(saved.include, given.include),
});

export function problemOfPatterns(kind: string, settings: FileSettings): string | undefined {
  const { exclude, include } = patternsOf(settings);
  if (kind === 'text' || !(exclude ?? include)) return undefined;
  return (
    `Cannot use ${exclude ? '--exclude' : '--include'} with ${kind === 'speech' ? 'recordings' : 'tables, images or arrays'}: it selects the text files of a ` +
    'language model. Omit it, and pass only the wanted files, or move the others out of the folder.'
  );
}
