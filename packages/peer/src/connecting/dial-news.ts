import { type DialReport, type Network, reachOf, type Surroundings } from '@murmuration/network';
import { isUnanswered, rendezvousHosts } from '@murmuration/network/internal';
import type { PeerEvent } from '../events/peer-event.ts';

/**
 * Tells of the way to others only what is new. An address is dialled again and again, and a line that comes and goes
 * gives this and that: each outcome is told once until the address answers.
 */
export class DialNews {
  readonly #onEvent: (event: PeerEvent) => void;
  /** By address: `connected`, or the failures since then. */
  readonly #told = new Map<string, ReadonlySet<string>>();
  readonly #causes = new Set<Surroundings['isolation']>();
  #reachable: boolean | undefined;
  #hasRendezvous = false;
  #isConfirmed = false;

  constructor(onEvent: (event: PeerEvent) => void) {
    this.#onEvent = onEvent;
  }

  /** Whether a public address of the run has worked. */
  get isConfirmed(): boolean {
    return this.#isConfirmed;
  }

  noteStart({ rendezvous }: Surroundings): void {
    this.#hasRendezvous = rendezvous !== undefined;
    if (rendezvous) this.#onEvent({ kind: 'rendezvous', nodes: rendezvousHosts(rendezvous) });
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

  note(report: DialReport): void {
    const { address } = report;
    // The link's addresses are only shortcuts then.
    if (this.#hasRendezvous && isUnanswered(report)) return;
    const outcome = report.obstacle ?? report.outcome;
    const told = this.#told.get(address) ?? new Set();
    if (told.has(outcome)) return;
    const failures = [...told, outcome].filter((one) => one !== 'connected');
    this.#told.set(address, new Set(outcome === 'connected' ? [outcome] : failures));
    this.#onEvent({ kind: 'dialled', ...report });
  }

  noteReach({ reachable, tried }: Surroundings): void {
    if (reachable === undefined || reachable === this.#reachable) return;
    this.#reachable = reachable;
    const [reached] = tried.filter(({ outcome }) => outcome === 'connected');
    this.#onEvent({ kind: 'reachable', reachable, ...(reached && { address: reached.address }) });
  }
}
