/** A keeper with its own libp2p node in the model's network. It remembers addresses, and logs what it sends. */

import type { Cid } from '@murmuration/base';
import type { Network } from '@murmuration/network';
import { isRendezvousNode } from '@murmuration/network';
import { type OpenedBook, openSentBook, openStore, type Store } from '@murmuration/store';
import { whenFree } from '@murmuration/system';
import { every } from '../clock.ts';
import { openAtUsualPort } from '../connecting/listen-addresses.ts';
import {
  knownAddresses,
  saveAddresses,
  savedAddresses,
  saveLinkFacts,
  savePort,
} from '../connecting/saved-addresses.ts';
import { keeperLookMs, modelAddressesMax, visitorLookMs } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';
import type { Catalog } from '../keeper/catalog.ts';
import { Keeper, type KeeperInit, type KnownKeeper } from '../keeper/keeper.ts';
import { modelSecretOf } from '../keeper/model-secret.ts';
import type { PeerLimits } from '../limits/peer-limits.ts';
import { configSetting, savedConfig } from '../peer-config.ts';
import { currentPorts } from '../ports.ts';
import { SentNotes } from '../sent/note-sent.ts';
import { bufferedBook, isDiskFull, keeperRoom } from './keeper-disk.ts';
import { modelBlobs } from './model-blobs.ts';

export interface ModelNodeInit extends KeeperInit {
  /** The data directory, which has the trunk and the egress log. */
  readonly directory: string;
  readonly catalog: Catalog;
  readonly listen?: readonly string[] | undefined;
  readonly announce?: readonly string[] | undefined;
  readonly mdns: boolean;
  /** Multiaddrs of the rendezvous nodes that it may contact. */
  readonly rendezvousNodes?: readonly string[];
  /** With them, the node keeps to the disk limit and leaves a reserve. */
  readonly limits?: (() => PeerLimits) | undefined;
  onFailure(error: unknown): void;
}

const keepersSetting = 'keepers';

/** Returns the other keepers that were last connected to this one. */
export const savedKeepers = ({ store }: Catalog): readonly Omit<KnownKeeper, 'offers'>[] =>
  getJson(store, keepersSetting) ?? [];

/** Remembers the addresses of a model's link, before those of earlier ones. */
export function saveLinkAddresses(catalog: Catalog, addresses: readonly string[]): Promise<void> {
  return catalog.change((store) => {
    const bootstrap = [...new Set([...addresses, ...(savedConfig(store).bootstrap ?? [])])];
    putJson(store, configSetting, { bootstrap: bootstrap.slice(0, modelAddressesMax) });
  });
}

/** A running keeper, connected to its model's network. */
export class ModelNode {
  readonly keeper: Keeper;
  readonly #init: ModelNodeInit;
  readonly #store: Store;
  readonly #book: OpenedBook;
  readonly #blobs: ReturnType<typeof modelBlobs>;
  readonly #sent: SentNotes;
  readonly #work = new Set<Promise<unknown>>();
  #network: Network | undefined;
  #stopLooking: (() => void) | undefined;
  #saved = '';

  private constructor(init: ModelNodeInit) {
    const { directory, catalog, limits } = init;
    this.#init = init;
    this.#store = openStore({ directory, readOnly: true });
    // Where a run's own weights may leave, nothing does before it is logged.
    this.#book = this.#store.runId ? openSentBook(directory) : bufferedBook(openSentBook(directory));
    this.#blobs = modelBlobs(catalog, this.#store);
    const { runId, run } = catalog.trunk;
    const { identity } = catalog.store;
    const { wholeOf } = this.#blobs;
    this.#sent = new SentNotes({ ...this.#book, identity, runId, wholeOf, sentThing: () => undefined });
    this.#sent.open(runId, run);
    const roomBytes = limits && ((): number => keeperRoom(directory, limits()));
    this.keeper = new Keeper({ roomBytes, ...init }, { catalog, network: () => this.#network });
  }

  /** Throws `NetworkError`, as `createNetwork`. */
  static async start(init: ModelNodeInit): Promise<ModelNode> {
    const node = await whenFree(() => new ModelNode(init));
    try {
      await node.#start();
      return node;
    } catch (error) {
      await node.stop();
      throw error;
    }
  }

  get network(): Network {
    return this.#network as Network;
  }

  async #start(): Promise<void> {
    const { catalog, stays, listen = [], announce = [], mdns, rendezvousNodes = [] } = this.#init;
    const { store } = catalog;
    const runId: Cid = catalog.trunk.runId;
    const linked = (savedConfig(store).bootstrap ?? []).filter((address) => !isRendezvousNode(address));
    const early = new Set<Parameters<Keeper['connected']>[0]>();
    const open = (addresses: readonly string[]): Promise<Network> =>
      currentPorts().createNetwork(
        {
          runId,
          // A visitor may run beside the directory's keeper.
          seed: stays ? store.identity.seed : crypto.getRandomValues(new Uint8Array(32)),
          secret: modelSecretOf(runId),
          listen: addresses,
          announce,
          bootstrap: [...(stays ? [] : savedAddresses(store).own), ...linked, ...rendezvousNodes],
          rendezvous: true,
          knownAddresses: knownAddresses(store),
          mdns,
          ...(stays ? { mapPort: mdns } : { dht: 'client' }),
        },
        {
          blobs: this.#blobs,
          ledger: { entries: () => [] },
          onMessage: () => 'ignore',
          notices: this.keeper.notices,
          onConnect: (peer) => (this.#network ? this.keeper.connected(peer) : early.add(peer)),
          onDisconnect: (peer) => this.keeper.disconnected(peer),
          onSend: this.#sent.note,
        },
      );
    this.#network = await openAtUsualPort(listen, store, open);
    for (const peer of early) this.keeper.connected(peer);
    await this.#save();
    this.#stopLooking = every(currentPorts().clock, stays ? keeperLookMs : visitorLookMs, () => this.#look());
  }

  #look(): void {
    const work = this.#follow()
      .catch((error: unknown) => {
        if (!isDiskFull(error) || !this.#init.stays || this.#store.runId) this.#init.onFailure(error);
      })
      .finally(() => this.#work.delete(work));
    this.#work.add(work);
  }

  async #follow(): Promise<void> {
    this.#sent.noteTraffic(this.network.traffic());
    await this.keeper.look();
    await this.#save().finally(() => this.keeper.fill());
  }

  async #save(): Promise<void> {
    const { catalog, stays, announce = [] } = this.#init;
    const { network } = this;
    const own = stays ? { own: network.addresses(), announced: announce } : savedAddresses(catalog.store);
    const addresses = { ...own, known: network.knownAddresses() };
    const keepers = this.keeper.keepers().map(({ offers: _, ...keeper }) => keeper);
    const now = JSON.stringify([addresses.own, addresses.known.toSorted(), stays && keepers]);
    if (now === this.#saved) return;
    this.#saved = now;
    await catalog
      .change((store) => {
        saveAddresses(store, { ...addresses, connected: network.connected() });
        const { rendezvous } = network.surroundings();
        if (stays || rendezvous) saveLinkFacts(store, { rendezvous });
        if (stays) putJson(store, keepersSetting, keepers);
        if (stays && network.port !== undefined) savePort(store, network.port);
      })
      .catch((error: unknown) => {
        this.#saved = '';
        throw error;
      });
  }

  /** The catalog stays open. */
  async stop(): Promise<void> {
    this.#stopLooking?.();
    const network = this.#network;
    await network?.stop();
    await Promise.all(this.#work);
    try {
      if (network) this.#sent.noteTraffic(network.traffic());
    } finally {
      this.#book.close();
      this.#store.close();
    }
  }
}
