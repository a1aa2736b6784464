import { problemOfPatterns } from '@murmuration/base';
import type { CountedRows } from '@murmuration/datasets';
import { readStore } from '@murmuration/store';
import { badOption } from '../errors.ts';
import { runOf } from '../run-of.ts';
import type { TextsOptions } from './describe-texts.ts';

async function settingsIn(
  directory: string,
): Promise<{ readonly isText: boolean; readonly unit: string | undefined }> {
  const { savedConfig } = await import('@murmuration/peer');
  return readStore(directory, async (store) => {
    const { run } = await runOf(store);
    return { isText: run.data.kind === 'text', unit: savedConfig(store).privacy?.unit };
  });
}

/**
 * Counts the privacy units in a folder of arrays or images; returns `undefined` for text, or if no unit is set. Throws
 * `EngineError` `bad-privacy` if the data do not identify the units.
 */
export async function describeRows(
  options: Pick<TextsOptions, 'paths' | 'directory' | 'unit' | 'exclude' | 'include'>,
): Promise<CountedRows | undefined> {
  const { paths, directory } = options;
  const saved = directory === undefined ? undefined : await settingsIn(directory);
  const [path] = paths;
  const unit = options.unit ?? saved?.unit;
  if (path === undefined || paths.length > 1 || unit === undefined || saved?.isText) return undefined;
  const { countRows } = await import('@murmuration/datasets');
  const rows = await countRows(path, unit, saved !== undefined);
  const problem = rows && problemOfPatterns(rows.kind, options);
  if (problem) throw badOption(problem);
  return rows;
}
