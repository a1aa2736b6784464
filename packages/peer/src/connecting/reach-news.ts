import { type Network, reachOf, type Surroundings } from '@murmuration/network';
import type { PeerEvent } from '../events/peer-event.ts';

/** Reports changes of this peer's reachability, and why it has no connection. */
export class ReachNews {
  readonly #onEvent: (event: PeerEvent) => void;
  readonly #causes = new Set<Surroundings['isolation']>();
  #reachable: boolean | undefined;
  #isConfirmed = false;

  constructor(onEvent: (event: PeerEvent) => void) {
    this.#onEvent = onEvent;
  }

  /** Whether a public address of the run has worked. */
  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  /** Returns whether `isConfirmed` has changed. */
  noteNeighbors(network: Network): boolean {
    if (this.#isConfirmed) return false;
    this.#isConfirmed =
      network.surroundings().reachable === true ||
      network.neighbours().some(({ address }) => reachOf(address) === 'public' && address.includes('/tcp/'));
    return this.#isConfirmed;
  }

  /** Each cause is told once. `waits`: whether this peer can do nothing without others. */
  noteIsolation({ isolation: cause }: Surroundings, own: readonly string[], waits: boolean): void {
    const isUsual =
      cause === 'nobody-online' ||
      cause === 'no-answer' ||
      cause === 'private-addresses' ||
      cause === 'rendezvous-off';
    if (!cause || this.#causes.has(cause) || (isUsual && !waits)) return;
    this.#causes.add(cause);
    this.#onEvent({
      kind: 'isolated',
      cause,
      hasPublicAddress: own.some((address) => reachOf(address) === 'public'),
    });
  }

  noteReach({ reachable, tried }: Surroundings): void {
    if (reachable === undefined || reachable === this.#reachable) return;
    this.#reachable = reachable;
    const [reached] = tried.filter(({ outcome }) => outcome === 'connected');
    this.#onEvent({ kind: 'reachable', reachable, ...(reached && { address: reached.address }) });
  }
}
