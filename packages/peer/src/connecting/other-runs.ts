/** The runs of a chain share one network, so a peer that is in another of them is no liar. */
import { type Cid, DigestError, decodeCbor, runDigest } from '@murmuration/base';
import type { NetworkComponents } from '@murmuration/network';
import { equals } from 'uint8arrays/equals';

type Notices = NonNullable<NetworkComponents['notices']>;

function isOfRun(notice: Uint8Array, runId: Cid): boolean {
  try {
    const { run } = Object(decodeCbor(notice)) as { readonly run?: unknown };
    return run instanceof Uint8Array && equals(run, runDigest(runId));
  } catch (error) {
    if (error instanceof DigestError) return false;
    throw error;
  }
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
