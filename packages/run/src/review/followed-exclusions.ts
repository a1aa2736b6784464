import { isPresent } from '@murmuration/documents';
import { previewLeftOut } from '@murmuration/peer';
import { readStore } from '@murmuration/store';
import type { PeerRequest } from '../create/request.ts';
import { savedIn } from '../train/start-peer.ts';
import type { StartForm } from './start-form.ts';

/** The form's exclusions, with the unticked files at their new places. Nothing if none has moved. */
export function followedExclusions(
  { exclude }: StartForm,
  config: PeerRequest,
): readonly string[] | undefined {
  if (!savedIn(config.directory).data?.length) return undefined;
  const { moved = [] } = readStore(config.directory, (store) => previewLeftOut(store, config));
  if (moved.length === 0) return undefined;
  const gone = new Set(moved.map(({ old }) => old).filter((path) => !isPresent(path)));
  return [...exclude.filter((path) => !gone.has(path)), ...moved.map(({ path }) => path)];
}
