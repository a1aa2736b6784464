import type { LinkAddresses, LinkAddressOptions } from '@murmuration/peer';
import { readStore, type Store } from '@murmuration/store';
import { runIdIn } from '../run-of.ts';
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
  const { directory, runSecret: secret } = store;
  const runId = runIdIn(store, directory);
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
