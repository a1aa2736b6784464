import type { DescribedClips } from '@murmuration/datasets';
import { settingsOf } from '../run-of.ts';

/**
 * What a peer would train on, if the paths are for a speech model: by the run in `directory`, or else if recordings among
 * them have transcripts. Throws `EngineError` `bad-data-path`.
 */
export async function describeRecordings(
  paths: readonly string[],
  { directory, field }: { readonly directory?: string | undefined; readonly field?: string | undefined },
): Promise<DescribedClips | undefined> {
  const { describeClips, holdsClips } = await import('@murmuration/datasets');
  const run = directory === undefined ? undefined : await settingsOf(directory).catch(() => undefined);
  return (run ? run.data.kind === 'speech' : holdsClips(paths)) ? describeClips(paths, field) : undefined;
}
