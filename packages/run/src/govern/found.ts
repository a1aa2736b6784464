import { existsSync } from 'node:fs';
import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { RunDraft, RunOptions } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { openStore } from '@murmuration/store';
import { RunError } from '../errors.ts';
import { checkMultiaddr } from '../join/link-address.ts';
import { formatRunLink } from '../join/link-url.ts';
import { removeStore } from '../operate/remove-folder.ts';

/** The options of `found`; only `directory`, `name` and `model` are required. */
export interface FoundOptions extends Omit<RunOptions, 'nonce' | 'founders' | 'spares'> {
  /** The first founder's data directory, created if missing; it stores the files that joining peers download. */
  readonly directory: string;
  /** Makes the run a part of this trunk, whose weights the directory has; `model` is then that of `modelOfTrunk`. */
  readonly trunk?: Trunk;
  /** Peer ids of the other founders. */
  readonly coFounders?: readonly string[];
  /** Ids of spare keys, as `spareIn` makes them. */
  readonly spares?: readonly string[];
  /** Multiaddrs where the first founder will be reached: for the link, and announced once its peer runs. */
  readonly addresses?: readonly string[];
  /** Whether connecting requires the secret in the run's link; `false` by default. */
  readonly closed?: boolean;
  /** With `pools`: the places that the first founder's peer hosts. */
  readonly pool?: number;
  /** Aborts: the promise rejects with the signal's reason, and a newly created directory is removed. */
  readonly signal?: AbortSignal | undefined;
  /** Gets the share of the weights that have been stored. */
  readonly onProgress?: ((share: number) => void) | undefined;
}

/** A newly created run and its link. */
export interface FoundedRun {
  readonly run: RunConfig;
  readonly runId: Cid;
  /** The first founder. */
  readonly peer: PeerId;
  readonly link: string;
}

/** The run that `peer` would found, if its model and the directory's policy allow it. Writes nothing. */
export async function checkedDraft(options: FoundOptions, peer: PeerId): Promise<RunDraft> {
  const { directory, trunk, coFounders = [], spares = [], ...chosen } = options;
  const { checkRunIn, draftPartRun, draftRun, freshNonce } = await import('@murmuration/peer');
  const { checkRun } = await import('@murmuration/training');
  const settings = {
    ...chosen,
    nonce: freshNonce(),
    founders: [peer, ...(coFounders as readonly PeerId[])],
    ...(spares.length > 0 && { spares: spares as readonly PeerId[] }),
  };
  const draft = trunk ? draftPartRun(trunk, settings) : draftRun(settings);
  await checkRun(draft.run, draft.blobs);
  checkRunIn(directory, draft.run, draft.blobs.get(draft.run.model.graph) ?? new Uint8Array());
  return draft;
}

/**
 * Creates a run in its first founder's data directory, without starting the peer. Throws `RunError` `store-exists` if
 * the directory already has a run, `bad-link` for an invalid multiaddr, `RunConfigError` naming each invalid setting,
 * and `PeerError` `forbidden` if the policy forbids the run.
 */
export async function found(options: FoundOptions): Promise<FoundedRun> {
  const { directory, addresses = [], closed = false, signal, onProgress } = options;
  // As `start` prints them, with the peer's own id, or without.
  const places = addresses.map((address) => checkMultiaddr(address).replace(/\/p2p\/[^/]+$/, ''));
  const { announceAt, storeRun, saveConfig } = await import('@murmuration/peer');
  const hadDirectory = existsSync(directory);
  const store = openStore({ directory });
  const isNew = !hadDirectory && !store.runId;
  try {
    if (store.runId)
      throw new RunError(`${directory} already belongs to run ${store.runId}.`, { code: 'store-exists' });
    const { peer } = store.identity;
    const draft = await checkedDraft(options, peer);
    const created = await draft.storeWeights(store, {
      signal,
      onProgress: (done, total) => onProgress?.(done / total),
    });
    const { run, runId } = created;
    const secret = closed ? crypto.getRandomValues(new Uint8Array(32)) : undefined;
    const peers = places.map((address) => `${address}/p2p/${peer}`);
    const link = formatRunLink({ runId, peers, ...(secret && { secret }) });
    if (secret) store.putRunSecret(secret);
    await storeRun(store, created);
    if (places.length > 0) announceAt(store, places);
    if (run.pools && options.pool) saveConfig(store, { pool: options.pool });
    return { run, runId, peer, link };
  } catch (error) {
    store.close();
    if (isNew) removeStore(directory);
    throw error;
  } finally {
    store.close();
  }
}
