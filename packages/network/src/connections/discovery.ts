/**
 * Peers of a run find each other in the DHT: each one provides the run's id and looks for the others that do, often
 * at first, then less and less, and often again when a peer of the run is lost, or when a connection opens while few
 * are known.
 */
import type { PeerInfo } from '@libp2p/interface';
import type { Cid, Random } from '@murmuration/base';
import { CID } from 'multiformats/cid';
import {
  addressesTriedMax,
  backOffFactor,
  enoughPeers,
  type NetworkLimits,
  provideAgainMs,
  searchTimeoutMs,
} from '../defaults.ts';
import { limited } from '../limited.ts';
import type { Node } from '../node/node.ts';
import { waitAtMost } from '../wait-at-most.ts';
import { dial } from './dial.ts';
import { jittered } from './redial.ts';
import type { RunPeers } from './run-peers.ts';

export interface DiscoveryComponents {
  readonly node: Node;
  readonly peers: RunPeers;
  readonly limits: NetworkLimits;
  readonly random: Random;
  readonly signal: AbortSignal;
  /** Whether to search only. */
  isVisitor(): boolean;
  readonly crowd: { readonly hasPools: boolean; readonly isSettled: boolean; peerCount(): number };
}

/** The loop that provides and searches. */
export class Discovery {
  readonly #key: CID;
  readonly #components: DiscoveryComponents;
  #waitMs: number;
  #sleep = new AbortController();
  #provided = { atMs: Number.NEGATIVE_INFINITY, stale: true };

  constructor(runId: Cid, components: DiscoveryComponents) {
    this.#key = CID.parse(runId);
    this.#components = components;
    this.#waitMs = components.limits.searchFirstMs;
  }

  start(): void {
    this.#components.node.addEventListener('peer:connect', this.#onConnect);
    void this.#run();
  }

  /** Searches often again: a peer of the run was lost. */
  hurry(): void {
    this.#waitMs = this.#components.limits.searchFirstMs;
    this.#sleep.abort();
  }

  /** Dials a peer that the DHT or mDNS named, unless it is connected or there is no room. */
  async meet({ id, multiaddrs }: Pick<PeerInfo, 'id' | 'multiaddrs'>): Promise<void> {
    const { node, limits, crowd, signal } = this.#components;
    if (id.equals(node.peerId) || node.getConnections(id).length > 0) return;
    if (crowd.peerCount() >= limits.connectionsMax / 2) return;
    try {
      if (multiaddrs.length > 0) await node.peerStore.merge(id, { multiaddrs });
    } catch {
      return; // The node is being stopped.
    }
    // If it does not answer, the next search names it again, should it be alive.
    await dial(node, { to: id, kind: 'named', timeoutMs: addressesTriedMax * limits.dialTimeoutMs, signal });
  }

  readonly #onConnect = (): void => {
    if (!this.#components.crowd.hasPools) this.noteArrival();
  };

  /** A node has connected that is no volunteer. */
  noteArrival(): void {
    this.#provided.stale = true;
    if (this.#components.peers.connected().length < enoughPeers) this.hurry();
  }

  async #run(): Promise<void> {
    const { limits, random, signal, node, crowd } = this.#components;
    while (!signal.aborted) {
      if (node.getConnections().length > 0 && !crowd.isSettled) await this.#search();
      this.#sleep = new AbortController();
      const waitMs = jittered(this.#waitMs, random);
      this.#waitMs = Math.min(limits.searchLongestMs, this.#waitMs * backOffFactor);
      await waitAtMost(waitMs, AbortSignal.any([signal, this.#sleep.signal]));
      if (this.#sleep.signal.aborted) await waitAtMost(jittered(limits.searchFirstMs, random), signal);
    }
    node.removeEventListener('peer:connect', this.#onConnect);
  }

  async #search(): Promise<void> {
    const { node, signal } = this.#components;
    try {
      await limited(searchTimeoutMs, signal, async (either) => {
        await this.#provide(either);
        for await (const provider of node.contentRouting.findProviders(this.#key, { signal: either }))
          void this.meet(provider);
      });
    } catch {
      // A walk that ran out of time or peers is repeated.
    }
  }

  async #provide(signal: AbortSignal): Promise<void> {
    const now = performance.now();
    if (this.#components.isVisitor()) return;
    if (!this.#provided.stale && now - this.#provided.atMs < provideAgainMs) return;
    this.#provided = { atMs: now, stale: false };
    await this.#components.node.contentRouting.provide(this.#key, { signal });
  }
}
