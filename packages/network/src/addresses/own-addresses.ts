/**
 * Where this node can be reached, and whom it tells. The addresses it listens on come from libp2p; others are what its
 * owner says, what a router maps, and what a peer has confirmed by dialling back. On the internet only public ones are
 * told: a private address means somebody else's machine there. A peer that sees nobody but its own network tells all.
 */

import type { PeerId } from '@libp2p/interface';
import { isLoopback } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import { ownAddressesMax } from '../defaults.ts';
import { createLog } from '../log.ts';
import { setNewest } from '../set-newest.ts';
import { bare, isPublic } from './address.ts';

const log = createLog('network:addresses');

/** What libp2p gives to its services, as far as this one needs it. */
interface Components {
  readonly peerId: PeerId;
  readonly peerStore: {
    patch(peer: PeerId, data: { readonly multiaddrs: Multiaddr[] }): Promise<unknown>;
  };
  readonly transportManager: { getAddrs(): Multiaddr[] };
}

export interface OwnAddressesInit {
  /** What the owner says. */
  readonly announce: readonly Multiaddr[];
  /** Whether we know anybody beyond our own network. */
  readonly isOnInternet: () => boolean;
}

const texts = (addresses: readonly Multiaddr[]): string => addresses.map(String).sort().join();

export class OwnAddresses {
  readonly #init: OwnAddressesInit;
  readonly #learned = new Map<string, Multiaddr>();
  readonly #unreached = new Set<string>();
  #components: Components | undefined;
  #told = '';

  constructor(init: OwnAddressesInit) {
    this.#init = init;
  }

  /** The libp2p service through which this object learns where the node listens. */
  readonly service = (components: Components): object => {
    this.#components = components;
    return {};
  };

  /** Addresses of this machine that the node listens on. */
  listened(): Multiaddr[] {
    return this.#components?.transportManager.getAddrs() ?? [];
  }

  /** All, with our id; first those that everybody can use, then private ones, and loopback if there is nothing else. */
  all(): Multiaddr[] {
    const listened = this.listened();
    const learned = [...this.#learned.values()].filter((address) => !this.#unreached.has(bare(address)));
    const beyond = [...this.#init.announce, ...learned, ...listened.filter(isPublic)];
    const near = listened.filter((address) => !isPublic(address) && !isLoopback(address));
    const found = beyond.length + near.length > 0 ? [...beyond, ...near] : listened;
    return this.#withId(found);
  }

  /** What others are told: libp2p asks for it whenever it speaks of us. */
  announced(): Multiaddr[] {
    const all = this.all();
    const told = all.filter((address) => !this.#unreached.has(bare(address)));
    const own = new Set(this.#withId(this.#init.announce).map(String));
    const isTold = (address: Multiaddr): boolean => isPublic(address) || own.has(address.toString());
    return this.#init.isOnInternet() || told.some(isPublic) ? told.filter(isTold) : all;
  }

  /** Private addresses: for peers of our own network. */
  near(): Multiaddr[] {
    return this.all().filter((address) => !isPublic(address));
  }

  /** An address that works though we do not listen on it, or one that does after all. */
  learn(address: Multiaddr, how: string): void {
    this.#unreached.delete(bare(address));
    if (this.listened().some((listened) => bare(listened) === bare(address))) return;
    log(() => `${bare(address)}: ${how}`);
    setNewest(this.#learned, bare(address), address, ownAddressesMax);
  }

  /** An address that others have tried in vain: nobody is sent there. */
  forget(address: Multiaddr): void {
    log(() => `${bare(address)}: not reachable`);
    if (this.#unreached.size < ownAddressesMax) this.#unreached.add(bare(address));
  }

  /** What others have tried in vain may work after all. */
  trustAll(): void {
    this.#unreached.clear();
  }

  /** Nothing that was learned on another network holds on this one. */
  forgetAll(): void {
    log(() => 'network changed: discarding discovered addresses');
    this.#learned.clear();
    this.#unreached.clear();
  }

  /** Tells connected peers, if what they are told has changed. */
  async refresh(): Promise<boolean> {
    const addresses = this.announced();
    const told = texts(addresses);
    if (told === this.#told || !this.#components) return false;
    this.#told = told;
    log(() => `announced addresses: ${addresses.map(bare).join(' ') || 'none'}`);
    const { peerStore, peerId } = this.#components;
    await peerStore.patch(peerId, { multiaddrs: addresses.map((address) => multiaddr(bare(address))) });
    return true;
  }

  #withId(addresses: readonly Multiaddr[]): Multiaddr[] {
    const id = `/p2p/${this.#components?.peerId}`;
    return [...new Set(addresses.map(bare))].map((address) => multiaddr(`${address}${id}`));
  }
}
