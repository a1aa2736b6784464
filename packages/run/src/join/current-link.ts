import type { LinkAddresses, LinkAddressOptions } from '@murmuration/peer';
import type { Store } from '@murmuration/store';
import { readStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import type { RunLink } from './run-link.ts';

/** A run link with current addresses and their reachability. */
export interface CurrentLink extends RunLink {
  /**
   * From where its addresses can be dialled: anywhere, the local network, this machine; `undefined` where none is
   * known.
   */
  readonly reach: LinkAddresses['reach'];
  /** Nobody has connected to its public addresses yet. */
  readonly isUnconfirmed?: true;
}

/** What belongs into every link that an open folder gives. Throws `RunError` `no-store` for one without a run. */
export async function linkOf(store: Store, options: LinkAddressOptions = {}): Promise<CurrentLink> {
  const { linkAddresses } = await import('@murmuration/peer');
  const { runId, directory, runSecret: secret } = store;
  if (!runId)
    throw new RunError(
      `${directory} does not belong to a run yet. Join a run with its link, or create one. For a model with parts, use \`murmur part list\`.`,
      { code: 'no-store', directory },
    );
  const { addresses, ...reach } = linkAddresses(store, options);
  const origin = store.lineage()[0]?.runId ?? runId;
  return {
    runId: origin,
    ...(origin !== runId && { amended: runId }),
    peers: addresses,
    ...(secret && { secret }),
    ...reach,
  };
}

/**
 * Returns a link to the run with the peer's own addresses, if others can use them, and those of recently connected
 * peers. The peer may be running. Throws `RunError` `no-store`.
 */
export async function currentLink(directory: string, options: LinkAddressOptions = {}): Promise<CurrentLink> {
  return readStore(directory, (store) => linkOf(store, options));
}
