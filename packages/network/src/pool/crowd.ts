/**
 * A node's connections in a run with pools. A peer of the run ranks those who connect, and makes room for each newcomer.
 * A volunteer looks for peers as any node does, until a member replies. Then it is *settled*: it dials only whom it has a
 * request for, and closes idle connections, so that a member carries its own pool and not everybody's.
 */
import type { PeerId as Libp2pPeerId } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { PeerId } from '@murmuration/base';
import { isPunched } from '../addresses/address.ts';
import type { NearAddresses } from '../addresses/near-addresses.ts';
import type { RunPeers } from '../connections/run-peers.ts';
import { idleMs, seekAgainMs, watchMs } from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import type { PullFrom } from '../exchange/pulls.ts';
import type { AskComponents } from '../streams/ask.ts';
import type { Rank } from '../streams/serve.ts';
import { surplusOf } from './connection-room.ts';
import { guardDhtTable } from './dht-table.ts';
import { NeighborSources } from './neighbor-sources.ts';
import { askPool } from './pool-exchange.ts';
import type { PoolRole } from './pool-network.ts';

interface CrowdComponents extends AskComponents {
  readonly peers: RunPeers;
  readonly near: NearAddresses;
  readonly signal: AbortSignal;
  isMember(peer: PeerId): boolean;
  /** Looks for the run's peers and their addresses now. */
  seek(): void;
}

export class Crowd {
  readonly sources: NeighborSources;
  readonly #components: CrowdComponents;
  readonly #reviewDht: (peer: Libp2pPeerId) => void;
  /** Peers that are not idle, and since when nothing was sent to them. */
  readonly #usedMs = new Map<string, number>();
  /** The peers of each request that is under way. */
  readonly #requests = new Set<readonly string[]>();
  #role: PoolRole | undefined;
  /** The member that has replied last, unless one was unreachable since. */
  #settledAt: PeerId | undefined;
  #accompaniedMs = 0;
  #soughtMs = Number.NEGATIVE_INFINITY;

  constructor(components: CrowdComponents) {
    const { node, peers, signal } = components;
    this.#components = components;
    this.sources = new NeighborSources({ ...components, roundMs: () => this.#role?.roundMs ?? 0 });
    this.#reviewDht = guardDhtTable(node, (peer) => !this.#role || peers.has(peer as PeerId));
    node.addEventListener('connection:open', ({ detail }) => {
      this.noteUse(detail.remotePeer.toString());
      if (this.#role) this.#makeRoom();
    });
    const timer = setInterval(() => this.#look(), watchMs).unref();
    signal.addEventListener('abort', () => clearInterval(timer));
  }

  get hasPools(): boolean {
    return this.#role !== undefined;
  }

  get isVolunteer(): boolean {
    return this.#role?.isVolunteer ?? false;
  }

  get isSettled(): boolean {
    return this.isVolunteer && this.#settledAt !== undefined;
  }

  takePart(role: PoolRole | undefined): void {
    if (!this.isVolunteer) this.#settledAt = undefined;
    this.#role = role;
    if (!this.isVolunteer) this.sources.use(undefined);
    if (role) for (const peer of this.#components.node.getPeers()) this.#reviewDht(peer);
  }

  /** A peer of the run has connected. */
  met(peer: PeerId): void {
    if (this.#role) this.#reviewDht(peerIdFromString(peer));
  }

  noteUse(peer: string): void {
    this.#usedMs.set(peer, performance.now());
  }

  /** Without pools everybody is served as a member. */
  rankOf(peer: string): Rank {
    if (!this.#role || this.#components.isMember(peer as PeerId)) return 'member';
    return this.#role.hasPlace(peer as PeerId) ? 'placed' : 'stranger';
  }

  /** Connected nodes, without volunteers: they are no reason to stop dialing. */
  peerCount(): number {
    const { node, peers } = this.#components;
    return (this.#role ? peers.connected() : node.getPeers()).length;
  }

  volunteers(): PeerId[] {
    const { node, peers } = this.#components;
    if (!this.#role || this.isVolunteer) return [];
    return (node.getPeers().map(String) as PeerId[]).filter((peer) => !peers.has(peer));
  }

  /** Whether to dial a peer, or to keep an idle connection to it. */
  wants(peer: string): boolean {
    if (!this.isSettled || this.sources.has(peer)) return true;
    return this.#requests.values().some((peers) => peers.includes(peer));
  }

  async ask(peer: PeerId, request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    try {
      const reply = await this.needing([peer], () => askPool({ peer, request, signal }, this.#components));
      this.#settledAt = peer;
      this.#accompaniedMs = performance.now();
      return reply;
    } catch (error) {
      if (this.isVolunteer && !this.#components.peers.has(peer)) this.#unsettle();
      throw error;
    }
  }

  async fetch(pull: PullFrom, others: readonly PeerId[], signal: AbortSignal): Promise<Uint8Array> {
    return (await this.sources.fetch(pull, signal)) ?? this.needing(others, () => pull(others, signal));
  }

  /** Lets a request dial these peers. */
  needing<Result>(peers: readonly PeerId[], request: () => Promise<Result>): Promise<Result> {
    this.#requests.add(peers);
    return request().finally(() => this.#requests.delete(peers));
  }

  #unsettle(): void {
    this.#settledAt = undefined;
    if (performance.now() - this.#soughtMs < seekAgainMs) return;
    this.#soughtMs = performance.now();
    this.#components.seek();
  }

  #look(): void {
    const { node, peers } = this.#components;
    const nowMs = performance.now();
    for (const [peer, usedMs] of this.#usedMs) if (nowMs - usedMs > idleMs) this.#usedMs.delete(peer);
    if (!this.#role || !this.isSettled) return;
    // A crowded host disconnects queued volunteers, which return with their next poll.
    if (peers.connected().length > 0) this.#accompaniedMs = nowMs;
    else if (nowMs - this.#accompaniedMs > 2 * this.#role.roundMs) this.#unsettle();
    for (const connection of node.getConnections()) {
      const peer = connection.remotePeer.toString();
      // A volunteer that has dialed this one closes its own connection, and a punched hole cannot be dialed again.
      const mayClose =
        (connection.direction === 'outbound' || peers.has(peer as PeerId)) && !isPunched(connection);
      if (mayClose && peer !== this.#settledAt && !this.#usedMs.has(peer) && !this.wants(peer))
        void connection.close().catch(() => undefined);
    }
  }

  #makeRoom(): void {
    const { node, limits } = this.#components;
    const connections = node.getConnections().filter(({ status }) => status === 'open');
    if (connections.length <= limits.connectionsMax) return;
    const occupants = connections
      .sort((a, b) => a.timeline.open - b.timeline.open)
      .map((connection) => {
        const peer = connection.remotePeer.toString();
        const isIdle = !this.#usedMs.has(peer) && !this.#components.peers.has(peer as PeerId);
        return { connection, peer, rank: this.rankOf(peer), isIdle };
      });
    for (const { connection } of surplusOf(occupants, limits.connectionsMax))
      connection.abort(new NetworkError('a newcomer needs the connection', { code: 'unavailable' }));
  }
}
