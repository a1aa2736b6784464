/**
 * A look at the way to others while the peer does not run: a node with the folder's key, port and known addresses, for
 * some seconds. It meets peers of the run, has them dial back, and tells what came of it. It serves nothing, judges no
 * message and writes nothing.
 */
import type { Cid, PeerId } from '@murmuration/base';
import {
  createNetwork,
  type DialReport,
  isInOurNetwork,
  isRendezvousNode,
  isWebSocket,
  type Network,
  type NetworkComponents,
  parseAddress,
  reachOf,
  type Surroundings,
} from '@murmuration/network';
import { lockFolder, readStore, type Store } from '@murmuration/store';
import { sleep, systemClock } from '../clock.ts';
import { trialAddressesMax, trialLookMs, trialMaxMs, trialRouterMs, trialSearchMs } from '../defaults.ts';
import { type PeerConfig, parsePeerConfig, savedConfig } from '../peer-config.ts';
import { Admission } from './admission.ts';
import { openAtUsualPort } from './listen-addresses.ts';
import { rendezvousOf } from './rendezvous.ts';
import { knownAddresses } from './saved-addresses.ts';

/** The options of `tryNetwork`. */
export interface NetworkTrialInit {
  readonly runId: Cid;
  /** A stopped peer's data directory; without it, a temporary key is used. */
  readonly directory?: string | undefined;
  /** Multiaddrs of a link, besides those that the folder knows. */
  readonly peers?: readonly string[];
  /** That of a closed run; absent: the folder's. */
  readonly secret?: Uint8Array | undefined;
  /** `false` disables mDNS and port mapping; defaults to the peer's saved setting. */
  readonly mdns?: boolean | undefined;
  readonly signal?: AbortSignal;
}

/** The result of the connectivity test `tryNetwork`. */
export interface NetworkTrial {
  /** The result of dialing each address. */
  readonly dialled: readonly DialReport[];
  /** Peers of the run that answered. */
  readonly connected: readonly PeerId[];
  /** Where the peer listens or is announced, with its id. */
  readonly addresses: readonly string[];
  readonly surroundings: Surroundings;
}

export const visitorComponents: Pick<NetworkComponents, 'blobs' | 'ledger' | 'onMessage'> = {
  blobs: { openBlob: async () => undefined },
  ledger: { entries: () => [] },
  onMessage: () => 'ignore',
};

const noSettings: Pick<Store, 'getSetting'> = { getSetting: () => undefined };

/**
 * Tests connectivity to a run with a temporary node. Throws `StoreError` `locked` while the data directory's peer is
 * running, and network errors.
 */
export async function tryNetwork(init: NetworkTrialInit): Promise<NetworkTrial> {
  const { directory } = init;
  if (directory === undefined)
    return tryWith(init, {
      settings: noSettings,
      seed: crypto.getRandomValues(new Uint8Array(32)),
      config: parsePeerConfig({ directory: '.' }),
      admits: () => true,
    });
  const lock = lockFolder(directory);
  try {
    return await readStore(directory, async (store) => {
      const config = parsePeerConfig({ ...savedConfig(store), directory });
      const admission = new Admission({ allow: config.allow, store, onEvent: () => undefined });
      return await tryWith(
        { ...init, secret: init.secret ?? store.runSecret },
        {
          settings: store,
          seed: store.identity.seed,
          config,
          admits: (peer) => admission.admits(peer),
        },
      );
    });
  } finally {
    lock.release();
  }
}

interface TrialPeer {
  readonly settings: Pick<Store, 'getSetting'>;
  readonly seed: Uint8Array;
  readonly config: PeerConfig;
  admits(peer: PeerId): boolean;
}

async function tryWith(
  { runId, peers = [], secret, signal, ...init }: NetworkTrialInit,
  { settings, seed, config, admits }: TrialPeer,
): Promise<NetworkTrial> {
  const mdns = init.mdns ?? config.mdns;
  const mapPort = init.mdns === false ? false : (config.mapPort ?? mdns);
  const known = knownAddresses(settings);
  const bootstrap = [...new Set([...peers, ...config.bootstrap, ...worthDialling(known)])];
  const dialled = new Map<string, DialReport>();
  const network = await openAtUsualPort(config.listen, settings, (listen) =>
    createNetwork(
      {
        runId,
        seed,
        secret,
        listen,
        announce: config.announce,
        tls: config.tls,
        ...rendezvousOf({ ...config, mdns, bootstrap, ...(init.mdns === false && { rendezvous: false }) }),
        mdns,
        isVisitor: true,
        mapPort,
        dht: 'client',
        knownAddresses: known,
      },
      {
        ...visitorComponents,
        admits,
        onDial: (report) => dialled.set(report.address, report),
      },
    ),
  );
  try {
    const others = bootstrap.filter(
      (address) => !isRendezvousNode(address) && !address.endsWith(`/p2p/${network.peer}`),
    );
    const isTold = (): boolean => others.every((address) => dialled.has(parseAddress(address).toString()));
    await untilTold(network, { isTold, dialled, mapPort }, signal ?? new AbortController().signal);
    return {
      dialled: [...dialled.values()],
      connected: network.connected(),
      addresses: network.addresses(),
      surroundings: network.surroundings(),
    };
  } finally {
    await network.stop();
  }
}

/** The newest ones that may answer from here: private addresses of other networks are somebody else's machines. */
const worthDialling = (known: readonly string[]): string[] =>
  known
    .filter((address) => reachOf(address) === 'public' || isInOurNetwork(parseAddress(address)))
    .slice(-trialAddressesMax);

interface Told {
  /** Whether each given address has been dialled. */
  isTold(): boolean;
  readonly dialled: ReadonlyMap<string, DialReport>;
  readonly mapPort: boolean;
}

async function untilTold(network: Network, told: Told, signal: AbortSignal): Promise<void> {
  const startMs = performance.now();
  for (let elapsedMs = 0; elapsedMs < trialMaxMs; elapsedMs = performance.now() - startMs) {
    if (told.isTold() && isComplete(network, told, elapsedMs)) return;
    await sleep(systemClock, trialLookMs, signal);
  }
}

function isComplete(network: Network, { dialled, mapPort }: Told, elapsedMs: number): boolean {
  const { reachable, tried, clockAheadMs, mapping, rendezvous, isolation } = network.surroundings();
  if (network.connected().length === 0)
    return rendezvous ? isolation !== undefined : elapsedMs > trialSearchMs;
  const isFromBeyond = [...dialled.values()].some(
    ({ address, outcome }) => outcome === 'connected' && reachOf(address) === 'public',
  );
  // Nobody dials back over a WebSocket.
  const hasTcp = network.neighbours().some(({ address }) => !isWebSocket(parseAddress(address)));
  if (!isFromBeyond || !hasTcp) return clockAheadMs !== undefined;
  if (reachable === undefined || tried.length === 0) return false;
  if (reachable) return true;
  if (mapPort && mapping === undefined) return elapsedMs > trialRouterMs;
  return mapping?.address === undefined || tried.some(({ address }) => address === mapping.address);
}
