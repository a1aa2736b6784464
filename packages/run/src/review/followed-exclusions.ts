import { isPresent } from '@murmuration/documents';
import { previewLeftOut, skippedFiles } from '@murmuration/peer';
import { readStore } from '@murmuration/store';
import type { PeerRequest } from '../create/request.ts';
import { savedIn } from '../train/start-peer.ts';
import type { StartForm } from './start-form.ts';

/**
 * The form's exclusions, with the unticked files at their new places. Those that an earlier version may have skipped are
 * unticked, too. Nothing if that changes none.
 */
export async function followedExclusions(
  { exclude }: StartForm,
  config: PeerRequest,
): Promise<readonly string[] | undefined> {
  if (!savedIn(config.directory).data?.length) return undefined;
  const { moved = [] } = readStore(config.directory, (store) => previewLeftOut(store, config));
  const { skipped, doubtful } = await readStore(config.directory, (store) => skippedFiles(store, config));
  const added = [...moved.map(({ path }) => path), ...skipped, ...doubtful];
  if (added.length === 0) return undefined;
  const gone = new Set(moved.map(({ old }) => old).filter((path) => !isPresent(path)));
  return [...exclude.filter((path) => !gone.has(path)), ...added];
}
