import type { PeerId } from '@murmuration/base';
import type { Neighbour } from '@murmuration/network';
import { metPeersMax } from '../defaults.ts';

/** A peer of the run that has been connected since this peer started. */
export interface MetPeer extends Partial<Neighbour> {
  readonly peer: PeerId;
  readonly isConnected: boolean;
  /** When the peer last connected or disconnected. */
  readonly sinceMs: number;
}

/** Who was met, and when. */
export class MetPeers {
  readonly #now: () => number;
  readonly #met = new Map<PeerId, MetPeer>();

  constructor(now: () => number) {
    this.#now = now;
  }

  note(peer: PeerId, kind: 'connected' | 'disconnected'): void {
    this.#met.delete(peer);
    this.#met.set(peer, { peer, isConnected: kind === 'connected', sinceMs: this.#now() });
    if (this.#met.size <= metPeersMax) return;
    const oldest = [...this.#met.values()].find(({ isConnected }) => !isConnected);
    if (oldest) this.#met.delete(oldest.peer);
  }

  /** Who came or went last comes last. */
  list(neighbours: readonly Neighbour[]): readonly MetPeer[] {
    const lines = new Map(neighbours.map((neighbour) => [neighbour.peer, neighbour]));
    return [...this.#met.values()].map((met) => ({ ...met, ...(met.isConnected && lines.get(met.peer)) }));
  }
}
