import type { Cid } from '@murmuration/base';
import type { Network, NetworkComponents } from '@murmuration/network';
import type { PoolNetwork, PoolNetworkInit } from '@murmuration/network/internal';
import { provisionalEntries } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { openAtUsualPort } from '../connecting/listen-addresses.ts';
import { rendezvousOf } from '../connecting/rendezvous.ts';
import { knownAddresses } from '../connecting/saved-addresses.ts';
import { LedgerIndex } from '../ledger/ledger-index.ts';
import { type PeerConfig, trainsWith } from '../peer-config.ts';
import type { Ports } from '../ports.ts';

interface OpenNetworkInit {
  readonly ports: Ports;
  readonly runId: Cid;
  readonly config: PeerConfig;
  readonly secret: Uint8Array | undefined;
  readonly store: Store;
  isExcluded(): boolean;
}

/** Opens the peer's network node, which serves the ledger from its store. */
export function openNetwork(
  { runId, config, secret, store, ports, isExcluded }: OpenNetworkInit,
  handlers: Omit<NetworkComponents, 'ledger'>,
): Promise<PoolNetwork> {
  const { listen, announce, tls, mdns, mapPort, dht } = config;
  const role: Pick<PoolNetworkInit, 'awaitsRole' | 'isExcluded'> = {
    awaitsRole: trainsWith(config),
    isExcluded,
  };
  const index = (): LedgerIndex => new LedgerIndex(store, store.runId ?? runId);
  const open = (addresses: readonly string[]): Promise<Network> =>
    ports.createNetwork(
      {
        ...role,
        runId,
        seed: store.identity.seed,
        secret,
        listen: addresses,
        announce,
        tls,
        ...rendezvousOf(config),
        mdns,
        mapPort: mapPort ?? mdns,
        ...(dht === 'auto' ? {} : { dht }),
        knownAddresses: knownAddresses(store),
      },
      {
        ledger: {
          entries: (from, countMax, bytesMax, opening) =>
            opening
              ? provisionalEntries(store.records(), opening, from, countMax)
              : (store.chainEntries ?? store.entries)(from, countMax, bytesMax),
          state: (height) => store.state(height) ?? index().state(height),
          epochs: (from) => index().offer(from),
        },
        ...handlers,
      },
    );
  return openAtUsualPort(listen, store, open) as Promise<PoolNetwork>;
}
