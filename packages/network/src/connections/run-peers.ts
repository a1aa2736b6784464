/**
 * Who of the connected peers takes part in this run: those that subscribe to its topic. Gossip forgets a peer when
 * its one stream breaks, even if a second connection to it is open, and never asks again; so the list is compared
 * with what gossip believes now and then, and a peer that stays mute is disconnected, to be dialled afresh.
 *
 * Each direction has its own stream. A subscription may arrive before ours is open, and gossipsub drops what is
 * published in between. So a peer counts as connected only once both are there.
 */

import type { Address, Libp2pEvents } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import { isPrivate } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { PeerId, Release } from '@murmuration/base';
import { isWebSocket } from '../addresses/websocket-endpoint.ts';
import { knownAddressesPerPeer, knownPeersMax, streamPollMs } from '../defaults.ts';
import { createLog, shortName } from '../log.ts';
import { parseAgent } from '../node/agent.ts';
import type { Node } from '../node/node.ts';
import { setNewest } from '../set-newest.ts';

const log = createLog('network:peers');

const gossipStream = '/meshsub/';

/** What libp2p's interface of gossipsub leaves out. */
interface GossipStreams {
  readonly streamsOutbound: ReadonlyMap<string, unknown>;
}

export interface RunPeersInit {
  readonly topic: string;
  readonly onConnect: (peer: PeerId) => void;
  readonly onDisconnect: (peer: PeerId) => void;
  readonly onRelease: (peer: PeerId, release: Release) => void;
  /** How often to look, and how long a peer may be mute, in ms. */
  readonly watchMs: number;
  readonly muteMs: number;
}

/** A connected peer of the run, with its connection details. */
export interface Neighbour {
  readonly peer: PeerId;
  /** Its murmur version; absent until received. */
  readonly version?: string;
  /** Its multiaddr. */
  readonly address: string;
  /** Whether it dialled us. */
  readonly isInbound: boolean;
  /** The round-trip time; absent until a ping has measured it. */
  readonly roundTripMs?: number;
}

/** A peer with containers has many private addresses. Others need a public one, and behind a proxy its WebSocket. */
const rank = ({ multiaddr }: Address): number => (isPrivate(multiaddr) ? 2 : isWebSocket(multiaddr) ? 0 : 1);
const publicFirst = (addresses: readonly Address[]): Address[] =>
  addresses.toSorted((a, b) => rank(a) - rank(b));

/** The peers of this run that are connected now, and the addresses of those that were. */
export class RunPeers {
  readonly #node: Node;
  readonly #init: RunPeersInit;
  readonly #connected = new Set<PeerId>();
  readonly #known = new Map<PeerId, readonly string[]>();
  readonly #muteSinceMs = new Map<string, number>();
  /** Of connected peers, also before they are known to take part in the run. */
  readonly #releases = new Map<string, Release>();
  /** Subscribers to which our gossip stream is not open yet. */
  #opening: readonly PeerId[] = [];
  #poll: NodeJS.Timeout | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(node: Node, init: RunPeersInit) {
    this.#node = node;
    this.#init = init;
  }

  /** `known`: addresses from earlier lives, each with its peer's id. */
  start(known: readonly string[] = []): void {
    for (const address of known) {
      const peer = /\/p2p\/([^/]+)$/.exec(address)?.[1] as PeerId | undefined;
      if (peer) this.#known.set(peer, [...(this.#known.get(peer) ?? []), address]);
    }
    this.#node.services.gossip.addEventListener('subscription-change', this.#compare);
    this.#node.addEventListener('peer:disconnect', this.#onDisconnect);
    this.#node.addEventListener('peer:update', this.#onUpdate);
    this.#node.addEventListener('peer:identify', this.#onIdentify);
    this.#timer = setInterval(this.#watch, this.#init.watchMs).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#poll);
    this.#node.services.gossip.removeEventListener('subscription-change', this.#compare);
    this.#node.removeEventListener('peer:disconnect', this.#onDisconnect);
    this.#node.removeEventListener('peer:update', this.#onUpdate);
    this.#node.removeEventListener('peer:identify', this.#onIdentify);
    this.#connected.clear();
  }

  connected(): PeerId[] {
    return [...this.#connected];
  }

  neighbours(): Neighbour[] {
    return this.connected().flatMap((peer) => {
      const [connection] = this.#node.getConnections(peerIdFromString(peer));
      if (!connection) return [];
      const { remoteAddr, direction, rtt } = connection;
      const version = this.#releases.get(peer)?.version;
      return {
        peer,
        ...(version !== undefined && { version }),
        address: remoteAddr.toString(),
        isInbound: direction === 'inbound',
        ...(rtt !== undefined && { roundTripMs: rtt }),
      };
    });
  }

  has(peer: PeerId): boolean {
    return this.#connected.has(peer);
  }

  /** Where a peer says that it can be reached. */
  addressesOf(peer: PeerId): Multiaddr[] {
    return (this.#known.get(peer) ?? []).map((address) => multiaddr(address));
  }

  /** Addresses of peers of this run, the latest seen last. */
  knownAddresses(): string[] {
    return [...this.#known.values()].flat();
  }

  readonly #compare = (): void => {
    const subscribed = new Set(
      this.#node.services.gossip.getSubscribers(this.#init.topic).map((peer) => peer.toString() as PeerId),
    );
    const { streamsOutbound } = this.#node.services.gossip as unknown as GossipStreams;
    const arrivals = [...subscribed].filter((peer) => !this.#connected.has(peer) && this.#isConnected(peer));
    this.#opening = arrivals.filter((peer) => !streamsOutbound.has(peer));
    clearTimeout(this.#poll);
    if (this.#opening.length > 0) this.#poll = setTimeout(this.#compare, streamPollMs).unref();
    for (const peer of arrivals)
      if (streamsOutbound.has(peer)) {
        this.#connected.add(peer);
        log(() => `${shortName(peer)} is in this run`);
        void this.#remember(peer);
        this.#init.onConnect(peer);
        const release = this.#releases.get(peer);
        if (release) this.#init.onRelease(peer, release);
      }
    for (const peer of this.#connected)
      if (!subscribed.has(peer) && !this.#isConnected(peer)) this.#remove(peer);
  };

  #isConnected(peer: string): boolean {
    return this.#node.getConnections(peerIdFromString(peer)).length > 0;
  }

  #remove(peer: PeerId): void {
    if (!this.#connected.delete(peer)) return;
    log(() => `${shortName(peer)} disconnected`);
    this.#init.onDisconnect(peer);
  }

  readonly #onDisconnect = (event: Libp2pEvents['peer:disconnect']): void => {
    const peer = event.detail.toString() as PeerId;
    this.#muteSinceMs.delete(peer);
    this.#releases.delete(peer);
    this.#remove(peer);
  };

  readonly #onIdentify = ({ detail }: Libp2pEvents['peer:identify']): void => {
    const peer = detail.peerId.toString() as PeerId;
    const release = parseAgent(detail.agentVersion ?? '');
    if (!release || this.#releases.has(peer) || !this.#isConnected(peer)) return;
    this.#releases.set(peer, release);
    if (this.#connected.has(peer)) this.#init.onRelease(peer, release);
  };

  readonly #onUpdate = (event: Libp2pEvents['peer:update']): void => {
    const peer = event.detail.peer.id.toString() as PeerId;
    if (this.#connected.has(peer)) void this.#remember(peer);
  };

  async #remember(peer: PeerId): Promise<void> {
    const { addresses } = await this.#node.peerStore
      .get(peerIdFromString(peer))
      .catch(() => ({ addresses: [] }));
    if (addresses.length === 0) {
      this.#known.delete(peer);
      return;
    }
    const texts = publicFirst(addresses)
      .slice(0, knownAddressesPerPeer)
      .map(({ multiaddr }) => {
        const text = multiaddr.toString();
        return text.includes('/p2p/') ? text : `${text}/p2p/${peer}`;
      });
    setNewest(this.#known, peer, texts, knownPeersMax);
  }

  readonly #watch = (): void => {
    this.#compare();
    const now = performance.now();
    const speaking = new Set<string>();
    for (const connection of this.#node.getConnections())
      if (
        connection.streams.some(
          ({ protocol, direction }) => protocol.startsWith(gossipStream) && direction === 'outbound',
        )
      )
        speaking.add(connection.remotePeer.toString());
    for (const peer of [...this.#connected, ...this.#opening]) {
      if (speaking.has(peer)) this.#muteSinceMs.delete(peer);
      else if (!this.#muteSinceMs.has(peer)) this.#muteSinceMs.set(peer, now);
      else if (now - (this.#muteSinceMs.get(peer) ?? now) > this.#init.muteMs) {
        log(() => `${shortName(peer)} has no gossip stream: disconnecting it`);
        void this.#node.hangUp(peerIdFromString(peer)).catch(() => undefined);
      }
    }
  };
}
