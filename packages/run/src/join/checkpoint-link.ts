import type { Cid } from '@murmuration/base';
import { type Checkpoint, readLedgerEntry } from '@murmuration/protocol';
import { readStore, type Store } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { runOf } from '../run-of.ts';
import { linkOf } from './current-link.ts';
import { formatRunLink } from './link-url.ts';

/** The newest round of which a folder has all that a newcomer begins with; `undefined` before the first snapshot. */
function newestCheckpoint(store: Store, runId: Cid, snapshotEvery: number): Checkpoint | undefined {
  const last = store.lastHeight() ?? 0;
  for (let height = last - (last % snapshotEvery); height > 0; height -= snapshotEvery) {
    const [entry] = store.entries(height, 1);
    if (!entry) return undefined;
    if (store.state(height)) return { height, block: readLedgerEntry(entry.bytes, runId).id };
  }
  return undefined;
}

/**
 * Returns a link with a trusted block at the latest snapshot. The peer may be running. Throws `RunError` `no-store` if
 * the directory has no run, and `no-checkpoint` before the first snapshot.
 */
export async function checkpointLink(directory: string): Promise<string> {
  return readStore(directory, async (store) => {
    const link = await linkOf(store);
    const { snapshotEvery } = (await runOf(store)).run;
    const checkpoint = newestCheckpoint(store, link.amended ?? link.runId, snapshotEvery);
    if (!checkpoint)
      throw new RunError(
        `Cannot create a link with a trusted block: ${directory} has no snapshot yet. ` +
          `The run takes one every ${snapshotEvery} rounds. Until then, use the ordinary link.`,
        { code: 'no-checkpoint', directory, snapshotEvery },
      );
    return formatRunLink({ ...link, checkpoint });
  });
}
