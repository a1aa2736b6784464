/**
 * Where a volunteer gets blobs. Its neighbors fetch the same ones at about the same time, so they hold a request for a
 * missing blob briefly, and are asked again. They have a share of a round; then the host sends the rest, and they are
 * skipped for a time that doubles. Nobody waits for a dial.
 */
import { peerIdFromString } from '@libp2p/peer-id';
import { multiaddr } from '@multiformats/multiaddr';
import type { PeerId } from '@murmuration/base';
import { bare, isAddress, isFromAfar, isPublic } from '../addresses/address.ts';
import type { NearAddresses } from '../addresses/near-addresses.ts';
import { dial } from '../connections/dial.ts';
import {
  neighborAddressesMax,
  neighborMs,
  neighborRoundShare,
  neighborSkippedRoundsMax,
} from '../defaults.ts';
import { NetworkError } from '../errors.ts';
import type { BlobSource } from '../exchange/blob-server.ts';
import type { PullFrom } from '../exchange/pulls.ts';
import { limited } from '../limited.ts';
import type { AskComponents } from '../streams/ask.ts';
import { waitAtMost } from '../wait-at-most.ts';
import type { PoolSources } from './pool-network.ts';

interface NeighborComponents extends AskComponents {
  readonly near: NearAddresses;
  readonly signal: AbortSignal;
  roundMs(): number;
}

interface Neighbor {
  readonly peer: PeerId;
  isDialing: boolean;
  skippedRounds: number;
  skippedUntilMs: number;
}

function unserved(error: unknown): undefined {
  if (error instanceof NetworkError) return undefined;
  throw error;
}

export class NeighborSources {
  readonly #components: NeighborComponents;
  #host: PeerId | undefined;
  #neighbors: readonly Neighbor[] = [];

  constructor(components: NeighborComponents) {
    this.#components = components;
  }

  has(peer: string): boolean {
    return peer === this.#host || this.#neighbors.some((each) => each.peer === peer);
  }

  use(sources: PoolSources | undefined): void {
    const named = sources?.neighbors ?? [];
    this.#host = sources?.host;
    this.#neighbors = named.map(
      ({ peer }) =>
        this.#neighbors.find((each) => each.peer === peer) ?? {
          peer,
          isDialing: false,
          skippedRounds: 0,
          skippedUntilMs: Number.NEGATIVE_INFINITY,
        },
    );
    for (const [index, neighbor] of this.#neighbors.entries())
      if (!neighbor.isDialing && !this.#isSkipped(neighbor) && !this.#isConnected(neighbor))
        void this.#dial(neighbor, named[index]?.addresses ?? []);
  }

  /** `undefined` if neither the neighbors nor the host serve the blob. */
  async fetch(pull: PullFrom, signal: AbortSignal): Promise<Uint8Array | undefined> {
    if (!this.#host) return undefined;
    const blob = await limited(this.#patienceMs, signal, async (either) => {
      while (!either.aborted && this.#usable.length > 0) {
        const peers = this.#usable.map(({ peer }) => peer);
        const pulled = await pull(peers, either).catch(unserved);
        if (pulled) return pulled;
        await waitAtMost(this.#holdMs / 8, either);
      }
      if (!signal.aborted) for (const neighbor of this.#usable) this.#skip(neighbor);
      return undefined;
    });
    return blob ?? (this.#host && pull([this.#host], signal).catch(unserved));
  }

  /** The same blobs, for which a request waits while this node is in a pool. */
  holding(blobs: BlobSource): BlobSource {
    const { signal } = this.#components;
    return {
      openBlob: async (cid) => {
        const untilMs = performance.now() + this.#holdMs;
        for (;;) {
          const blob = await blobs.openBlob(cid);
          if (blob || !this.#host || signal.aborted || performance.now() >= untilMs) return blob;
          await waitAtMost(neighborMs.look, signal);
        }
      },
    };
  }

  get #patienceMs(): number {
    return Math.min(neighborMs.patienceMax, neighborRoundShare * this.#components.roundMs());
  }

  get #holdMs(): number {
    return Math.min(neighborMs.holdMax, this.#patienceMs / 2);
  }

  get #usable(): readonly Neighbor[] {
    return this.#neighbors.filter((each) => !this.#isSkipped(each) && this.#isConnected(each));
  }

  #isConnected({ peer }: Neighbor): boolean {
    return this.#components.node.getPeers().some((each) => each.toString() === peer);
  }

  #isSkipped({ skippedUntilMs }: Neighbor): boolean {
    return performance.now() < skippedUntilMs;
  }

  #skip(neighbor: Neighbor): void {
    const [nowMs, roundMs] = [performance.now(), this.#components.roundMs()];
    const hasRecovered = nowMs - neighbor.skippedUntilMs > 2 * roundMs && this.#isConnected(neighbor);
    neighbor.skippedRounds = hasRecovered
      ? 0.5
      : Math.min(neighborSkippedRoundsMax, 2 * neighbor.skippedRounds || 1);
    neighbor.skippedUntilMs = nowMs + neighbor.skippedRounds * roundMs;
  }

  /** Private addresses count only from a host in our own network. */
  async #dial(neighbor: Neighbor, addresses: readonly string[]): Promise<void> {
    const { node, near, limits, signal } = this.#components;
    const [toHost] = node.getConnections(peerIdFromString(this.#host as PeerId));
    const dialable = addresses
      .slice(0, neighborAddressesMax)
      .filter(isAddress)
      .map((address) => `${bare(multiaddr(address))}/p2p/${neighbor.peer}`)
      .filter(isAddress)
      .map((address) => multiaddr(address))
      .filter((address) => isPublic(address) || (toHost && !isFromAfar(toHost)));
    neighbor.isDialing = true;
    for (const to of dialable) {
      near.add(to);
      if ((await dial(node, { to, kind: 'named', timeoutMs: limits.dialTimeoutMs, signal }))?.connection)
        break;
    }
    neighbor.isDialing = false;
    if (!this.#isConnected(neighbor)) this.#skip(neighbor);
  }
}
