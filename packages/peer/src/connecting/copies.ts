/** What becomes of two copies of one peer that run at once: the later one stops, the first one goes on. */
import type { PeerId } from '@murmuration/base';
import type { RunningCopy } from '@murmuration/network';
import { PeerError } from '../errors.ts';

/** A copy that was started while this peer ran. */
export interface StartedCopy {
  /** Where another peer saw it, as a multiaddr. */
  readonly address: string;
  /** By the clock of its machine. */
  readonly startedMs: number;
}

export class Copies {
  readonly #peer: PeerId;
  readonly #onStarted: (copy: StartedCopy) => void;
  readonly #onEarlier: (error: PeerError) => void;
  #newest: StartedCopy | undefined;

  constructor(
    peer: PeerId,
    onStarted: (copy: StartedCopy) => void,
    /** This one must stop. */
    onEarlier: (error: PeerError) => void,
  ) {
    this.#peer = peer;
    this.#onStarted = onStarted;
    this.#onEarlier = onEarlier;
  }

  get newest(): StartedCopy | undefined {
    return this.#newest;
  }

  note({ isEarlier, address, startedMs }: RunningCopy): void {
    if (isEarlier) {
      const since = new Date(startedMs).toISOString();
      this.#onEarlier(
        new PeerError(
          `Peer ${this.#peer} has been running at ${address} since ${since}. ` +
            'This data directory is a copy, and a key can be used in only one place. ' +
            'To move the peer here, stop it there first.',
          { code: 'copy-runs', address, startedMs },
        ),
      );
    } else {
      this.#newest = { address, startedMs };
      this.#onStarted(this.#newest);
    }
  }
}
