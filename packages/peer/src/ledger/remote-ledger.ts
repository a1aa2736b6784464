/**
 * A ledger that is downloaded as it is read, by somebody who has no folder and keeps nothing: a node with a key of its
 * own for as long as the audit takes. It listens nowhere, serves nothing and judges no message.
 */

import { type Cid, genesisHeightOf, type PeerId, type RunConfig } from '@murmuration/base';
import { createNetwork, type Network } from '@murmuration/network';
import { baseOf, type LedgerEntry } from '@murmuration/protocol';
import { type NamedRun, retryDelayMs, syncEntriesMax } from '@murmuration/session';
import { hashBytes } from '@murmuration/store';
import { sleep, systemClock } from '../clock.ts';
import { rendezvousOf } from '../connecting/rendezvous.ts';
import { visitorComponents } from '../connecting/try-network.ts';
import { auditConnectMs, runConfigBytesMax } from '../defaults.ts';
import { PeerError } from '../errors.ts';
import { checkedSettings } from '../run-files.ts';
import { isOfRun } from './blocks-after.ts';
import { fetchProvenBase, isServed, unlessFailing } from './fetch-epochs.ts';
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
  const { signal = new AbortController().signal } = init;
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
    { ...visitorComponents, notices: chain.notices },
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
        for await (const entry of downloadedEntries(served, below + 1, connectMs, signal)) {
          if (entry.height > (height ?? entry.height)) return;
          yield entry;
        }
      },
      blob: (cid, bytesMax) => unlessFailing(network.fetchBlob(cid, { bytesMax, signal }), signal),
      close: () => network.stop(),
    });
    const heights = runs.map(({ run }) => genesisHeightOf(run));
    const earlier = runs
      .slice(0, -1)
      .map((named, at) => ledgerOf(named, heights[at] as number, (heights[at + 1] as number) - 1));
    const { below, ...start } = await servedStart(newest, network, signal);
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
  return checkedSettings(settings, runId);
}

type EntryServers = Pick<Network, 'connected' | 'fetchEntries'>;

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
  signal: AbortSignal,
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
      network.connected().length > 0
        ? await unlessFailing(network.fetchBlob(runId, { bytesMax: runConfigBytesMax, signal }), signal)
        : undefined;
    if (settings) return settings;
    await sleep(systemClock, retryDelayMs(1), signal);
  }
}

/** Page by page from the peer that gave the last one, else from whoever has one, until all who answer have no more. */
async function* downloadedEntries(
  network: EntryServers,
  first: number,
  connectMs: number,
  signal: AbortSignal,
): AsyncGenerator<LedgerEntry> {
  let last: PeerId | undefined;

  async function pageAt(height: number): Promise<readonly LedgerEntry[]> {
    const deadline = performance.now() + connectMs;
    for (let asks = 1; ; asks++) {
      let hasAnswer = false;
      for (const peer of network.connected().toSorted((a, b) => Number(b === last) - Number(a === last))) {
        const asked = network.fetchEntries(peer, height, { countMax: syncEntriesMax, signal });
        const entries = await unlessFailing(asked, signal);
        hasAnswer ||= entries !== undefined;
        if (!entries?.length) continue;
        last = peer;
        return entries;
      }
      if (hasAnswer) return [];
      if (performance.now() > deadline)
        throw new PeerError(
          `Cannot download block ${height}: no peer of the run responded within ${connectMs / 1_000} s. Try again.`,
          { code: 'unreachable', height },
        );
      await sleep(systemClock, retryDelayMs(asks), signal);
    }
  }

  for (let height = first; ;) {
    const page = await pageAt(height);
    if (page.length === 0) return;
    yield* page;
    height += page.length;
  }
}
