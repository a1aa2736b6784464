/**
 * A ledger that is downloaded as it is read, by somebody who has no folder and keeps nothing: a node with a key of its
 * own for as long as the audit takes. It listens nowhere, serves nothing and judges no message.
 */

import {
  type Cid,
  decodeRunConfig,
  FactError,
  genesisHeightOf,
  matchesCid,
  type PeerId,
  type RunConfig,
} from '@murmuration/base';
import { createNetwork, type Network, NetworkError } from '@murmuration/network';
import { baseOf, type LedgerEntry, readLedgerEntry } from '@murmuration/protocol';
import { retryDelayMs, syncEntriesMax } from '@murmuration/session';
import { hashBytes } from '@murmuration/store';
import { sleep, systemClock } from '../clock.ts';
import { rendezvousOf } from '../connecting/rendezvous.ts';
import { auditConnectMs, runConfigBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { fetchProvenBase, isServed } from './fetch-epochs.ts';
import type { NamedRun } from './ledger-base.ts';
import type { LedgerSource } from './ledger-source.ts';
import { RemoteChain } from './remote-chain.ts';

/** The options of `openRemoteLedger`. */
export interface RemoteLedgerInit {
  readonly runId: Cid;
  /** The successor that a link names. Later ones are followed, too. */
  readonly amended?: Cid | undefined;
  /** Multiaddrs of peers that keep the ledger; they, or others of the run that they know, are asked. */
  readonly peers: readonly string[];
  /** A closed run's secret. */
  readonly secret?: Uint8Array | undefined;
  readonly mdns?: boolean | undefined;
  readonly rendezvous?: boolean | undefined;
  /** The connection timeout, in ms. */
  readonly connectMs?: number;
  readonly signal?: AbortSignal;
}

/**
 * Connects to a run's peers to read their ledger. Throws `PeerError` `unreachable` if no peer responds in time,
 * `bad-run`, `stopped`, and network errors.
 */
export async function openRemoteLedger(init: RemoteLedgerInit): Promise<LedgerSource> {
  const { runId, peers, secret, mdns = false, connectMs = auditConnectMs } = init;
  const chain = new RemoteChain();
  const network = await createNetwork(
    {
      runId,
      seed: crypto.getRandomValues(new Uint8Array(32)),
      secret,
      listen: [],
      ...rendezvousOf({ bootstrap: peers, mdns: init.mdns, rendezvous: init.rendezvous }),
      mdns,
      dht: 'client',
    },
    {
      blobs: { openBlob: async () => undefined },
      ledger: { entries: () => [] },
      notices: chain.notices,
      onMessage: () => 'ignore',
    },
  );
  try {
    const runs = await chain.follow(runId, init.amended, network, (id) =>
      settingsOf(network, { ...init, runId: id }),
    );
    const newest = runs.at(-1) as NamedRun;
    const ledgerOf = (named: NamedRun, below: number, height?: number): LedgerSource => ({
      ...named,
      base: undefined,
      height,
      async *entries() {
        const served = withoutOthers(
          network,
          runs.filter((other) => other !== named),
        );
        for await (const entry of downloadedEntries(served, below + 1, connectMs, init.signal)) {
          if (entry.height > (height ?? entry.height)) return;
          yield entry;
        }
      },
      blob: (cid, bytesMax) => fetched(network, cid, bytesMax, init.signal),
      close: () => network.stop(),
    });
    const heights = runs.map(({ run }) => genesisHeightOf(run));
    const earlier = runs
      .slice(0, -1)
      .map((named, at) => ledgerOf(named, heights[at] as number, (heights[at + 1] as number) - 1));
    const { below, ...start } = await servedStart(newest, network, init.signal);
    return {
      ...ledgerOf(newest, below),
      ...start,
      ...(earlier.length > 0 && { chain: { earlier, successions: chain.successions } }),
    };
  } catch (error) {
    await network.stop();
    throw error;
  }
}

async function settingsOf(network: Network, init: RemoteLedgerInit): Promise<RunConfig> {
  const { runId, peers, connectMs = auditConnectMs } = init;
  const late = AbortSignal.timeout(connectMs);
  const signal = init.signal ? AbortSignal.any([init.signal, late]) : late;
  const settings = await answered(network, runId, signal).catch((error: unknown) => {
    if (!late.aborted) throw error;
    throw new PeerError(
      `No peer of run ${runId} responded within ${connectMs / 1_000} s. ` +
        'Check that a peer in the link is running and reachable.',
      { code: 'unreachable', runId, peers },
    );
  });
  if (!matchesCid(settings, runId, hashBytes))
    throw new PeerError(`The run settings do not match the run id ${runId}.`, { code: 'bad-run', runId });
  return decodeRunConfig(settings);
}

type EntryServers = Pick<Network, 'connected' | 'fetchEntries'>;

function isOfRun({ bytes }: LedgerEntry, runId: Cid): boolean {
  try {
    readLedgerEntry(bytes, runId);
    return true;
  } catch (error) {
    if (error instanceof FactError) return false;
    throw error;
  }
}

/** A peer that has not moved yet serves abandoned blocks at the successor's heights. */
const withoutOthers = (network: Network, others: readonly NamedRun[]): EntryServers => ({
  connected: () => network.connected(),
  async fetchEntries(...request) {
    const entries = await network.fetchEntries(...request);
    return others.some(({ runId }) => entries[0] && isOfRun(entries[0], runId)) ? [] : entries;
  },
});

/** Genesis, unless the connected peers have pruned the first entries. */
async function servedStart(
  named: NamedRun,
  network: Network,
  signal: AbortSignal = new AbortController().signal,
): Promise<Pick<LedgerSource, 'base' | 'epochs'> & { readonly below: number }> {
  const genesis = genesisHeightOf(named.run);
  for (const peer of (await isServed(genesis + 1, { network, signal })) ? [] : network.connected()) {
    const steps: Uint8Array[] = [];
    const proven = await fetchProvenBase(
      { ...named, peer, onSteps: (more) => steps.push(...more) },
      { network, signal },
    );
    if (proven)
      return { base: proven.base, epochs: () => steps, below: baseOf(named, proven.base, hashBytes).height };
  }
  return { base: undefined, below: genesis };
}

/** The run's settings, from whoever is connected first. */
async function answered(network: Network, runId: Cid, signal: AbortSignal): Promise<Uint8Array> {
  for (;;) {
    const settings =
      network.connected().length > 0 ? await fetched(network, runId, runConfigBytesMax, signal) : undefined;
    if (settings) return settings;
    await sleep(systemClock, retryDelayMs(1), signal);
  }
}

async function fetched(
  network: Network,
  cid: Cid,
  bytesMax: number,
  signal: AbortSignal | undefined,
): Promise<Uint8Array | undefined> {
  try {
    return await network.fetchBlob(cid, { bytesMax, ...(signal && { signal }) });
  } catch (error) {
    if (!(error instanceof NetworkError) || signal?.aborted) throw error;
    return undefined;
  }
}

/** Page by page from the peer that has most of it to offer; from another one when that one fails. */
async function* downloadedEntries(
  network: EntryServers,
  first: number,
  connectMs: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<LedgerEntry> {
  let from: PeerId | undefined;
  for (let height = first; ;) {
    const page = await nextPage(network, height, from, connectMs, signal);
    if (page.entries.length === 0) return;
    from = page.from;
    yield* page.entries;
    height += page.entries.length;
  }
}

/** From the peer that gave the last page, else from whoever has one; nothing when all who answer have no more. */
async function nextPage(
  network: EntryServers,
  height: number,
  last: PeerId | undefined,
  connectMs: number,
  signal: AbortSignal | undefined,
): Promise<{ readonly from: PeerId | undefined; readonly entries: readonly LedgerEntry[] }> {
  const deadline = performance.now() + connectMs;
  for (let asks = 1; ; asks++) {
    const connected = network.connected();
    const order =
      last && connected.includes(last) ? [last, ...connected.filter((one) => one !== last)] : connected;
    let answers = 0;
    for (const peer of order) {
      const options = { countMax: syncEntriesMax, ...(signal && { signal }) };
      const entries = await network.fetchEntries(peer, height, options).catch((error: unknown) => {
        if (!(error instanceof NetworkError) || signal?.aborted) throw error;
        return undefined;
      });
      if (entries?.length) return { from: peer, entries };
      if (entries) answers++;
    }
    if (answers > 0) return { from: undefined, entries: [] };
    if (performance.now() > deadline)
      throw new PeerError(
        `Cannot download block ${height}: no peer of the run responded within ${connectMs / 1_000} s. Try again.`,
        { code: 'unreachable', height },
      );
    await sleep(systemClock, retryDelayMs(asks), signal ?? new AbortController().signal);
  }
}
