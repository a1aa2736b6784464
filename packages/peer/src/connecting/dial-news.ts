import type { DialReport, Surroundings } from '@murmuration/network';
import { isUnanswered, rendezvousHosts } from '@murmuration/network';
import type { PeerEvent } from '../events/peer-event.ts';

/**
 * Tells of the way to others only what is new. An address is dialled again and again, and a line that comes and goes
 * gives this and that: each outcome is told once until the address answers.
 */
export class DialNews {
  readonly #onEvent: (event: PeerEvent) => void;
  /** By address: `connected`, or the failures since then. */
  readonly #told = new Map<string, ReadonlySet<string>>();
  #hasRendezvous = false;

  constructor(onEvent: (event: PeerEvent) => void) {
    this.#onEvent = onEvent;
  }

  noteStart({ rendezvous }: Surroundings): void {
    this.#hasRendezvous = rendezvous !== undefined;
    if (rendezvous) this.#onEvent({ kind: 'rendezvous', nodes: rendezvousHosts(rendezvous) });
  }

  /** `isOver`: the run has ended or converged, so its peers are expected to leave. */
  note(report: DialReport, isOver = false): void {
    const { address } = report;
    // The link's addresses are only shortcuts then.
    if (this.#hasRendezvous && isUnanswered(report)) return;
    const outcome = report.obstacle ?? report.outcome;
    const told = this.#told.get(address) ?? new Set();
    if (told.has(outcome)) return;
    if (isOver && (isUnanswered(report) || told.has('connected'))) return;
    const failures = [...told, outcome].filter((one) => one !== 'connected');
    this.#told.set(address, new Set(outcome === 'connected' ? [outcome] : failures));
    this.#onEvent({ kind: 'dialled', ...report });
  }
}
