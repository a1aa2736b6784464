/** The runs of a chain share one network, so a peer that is in another of them is no liar. */
import { type Cid, runDigest } from '@murmuration/base';
import type { Notices } from '@murmuration/network';
import { equals } from 'uint8arrays/equals';
import { fieldsOf } from './read-notices.ts';

function isOfRun(notice: Uint8Array, runId: Cid): boolean {
  const { run } = fieldsOf(notice);
  return run instanceof Uint8Array && equals(run, runDigest(runId));
}

/** Takes only the statements of this run. */
export const withinRun = (notices: Notices, runId: Cid): Notices => ({
  list: () => notices.list(),
  take: (from, received) =>
    notices.take(
      from,
      received.filter((notice) => isOfRun(notice, runId)),
    ),
});
