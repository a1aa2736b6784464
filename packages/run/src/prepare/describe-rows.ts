import { problemOfPatterns } from '@murmuration/base';
import type { CountedRows } from '@murmuration/datasets';
import { badOption } from '../errors.ts';
import { savedReading } from './describe-table.ts';
import type { TextsOptions } from './describe-texts.ts';

/**
 * Counts the privacy units in a folder of arrays or images; returns `undefined` for text, or if no unit is set. Throws
 * `EngineError` `bad-privacy` if the data do not identify the units.
 */
export async function describeRows(
  options: Pick<TextsOptions, 'paths' | 'directory' | 'unit' | 'exclude' | 'include'>,
): Promise<CountedRows | undefined> {
  const { paths, directory } = options;
  const saved = directory === undefined ? undefined : await savedReading(directory);
  const [path] = paths;
  const unit = options.unit ?? saved?.unit;
  if (path === undefined || paths.length > 1 || unit === undefined || saved?.data.kind === 'text')
    return undefined;
  const { countRows } = await import('@murmuration/datasets');
  const rows = await countRows(path, unit, saved !== undefined);
  const problem = rows && problemOfPatterns(rows.kind, options);
  if (problem) throw badOption(problem);
  return rows;
}
