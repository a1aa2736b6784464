/** R703: Who has a place in a pool, and who waits. Places change hands only between rounds, so no work is cut short. */
import type { PeerId } from '@murmuration/base';
import {
  idleLimit,
  missedPollsMax,
  pollMaxMs,
  poolNeighborsMax,
  queueMax,
  queuePollMsOf,
  turnRounds,
} from './defaults.ts';

interface Applicant {
  readonly peer: PeerId;
  isInvited: boolean;
  heardMs: number;
}

export interface Moment {
  readonly height: number;
  readonly ms: number;
}

interface Place extends Applicant {
  /** A turn counts from the first delta. */
  turnEnd: number | undefined;
  /** The last delta, or else when the place was given. */
  active: Moment;
}

const isOver = ({ turnEnd, active }: Place, now: Moment): boolean =>
  (turnEnd !== undefined && now.height >= turnEnd) ||
  (now.height - active.height >= idleLimit.rounds && now.ms - active.ms >= idleLimit.ms);

export class Places {
  /** All three have the earliest first. */
  readonly #placed = new Map<PeerId, Place>();
  readonly #invited = new Map<PeerId, Applicant>();
  readonly #anonymous = new Map<PeerId, Applicant>();
  readonly #silentMs: number;
  readonly #capacity: () => number;

  constructor(roundMs: number, capacity: () => number) {
    this.#silentMs = missedPollsMax * Math.max(pollMaxMs, queuePollMsOf(roundMs));
    this.#capacity = capacity;
  }

  get counts(): { readonly volunteers: number; readonly queued: number } {
    return { volunteers: this.#placed.size, queued: this.#invited.size + this.#anonymous.size };
  }

  placeOf(peer: PeerId): Readonly<Applicant> | undefined {
    return this.#placed.get(peer);
  }

  /** Keeps a peer's place or position, or gives it one unless the queue is full. */
  apply(peer: PeerId, isInvited: boolean, now: Moment): void {
    const place = this.#placed.get(peer);
    if (place) Object.assign(place, { isInvited, heardMs: now.ms });
    else {
      this.#queueOf(!isInvited).delete(peer);
      const queue = this.#queueOf(isInvited);
      if (queue.has(peer) || queue.size < queueMax) queue.set(peer, { peer, isInvited, heardMs: now.ms });
      this.#fill(now);
    }
  }

  /** A place stays taken until the next round, or new identities could send any number of deltas through it. */
  leave(peer: PeerId): void {
    const place = this.#placed.get(peer);
    if (place) place.heardMs = Number.NEGATIVE_INFINITY;
    this.#invited.delete(peer);
    this.#anonymous.delete(peer);
  }

  noteDelta(peer: PeerId, now: Moment): void {
    const place = this.#placed.get(peer);
    if (!place) return;
    place.active = now;
    place.turnEnd ??= now.height + turnRounds;
  }

  /** A queued peer's position, and its wait if nobody leaves. */
  turnOf(peer: PeerId, height: number): { readonly position: number; readonly rounds: number } | undefined {
    const isInvited = this.#invited.has(peer);
    if (!isInvited && !this.#anonymous.has(peer)) return undefined;
    const ahead = [...this.#queueOf(isInvited).keys()].indexOf(peer) + (isInvited ? 0 : this.#invited.size);
    const waits = [...this.#placed.values()]
      .filter((place) => isInvited || !place.isInvited)
      .map((place) => (isInvited && !place.isInvited ? 1 : (place.turnEnd ?? height + turnRounds) - height))
      .sort((a, b) => a - b);
    const places = Math.max(1, waits.length);
    const index = ahead % places;
    const staggered = Math.max(1, waits[0] ?? turnRounds) + Math.floor(index / this.#turnsPerRound);
    return {
      position: ahead + 1,
      rounds: Math.floor(ahead / places) * turnRounds + Math.max(staggered, waits[index] ?? 0),
    };
  }

  /** Earlier volunteers, so that blocks flow down a tree. Each passes on about two copies. */
  neighborsOf(peer: PeerId, isReachable: (peer: PeerId) => boolean): readonly PeerId[] {
    const order = [...this.#placed.keys()];
    const index = order.indexOf(peer);
    const parent = Math.floor(index / 2) - 1;
    return parent < 0
      ? []
      : order.slice(parent, Math.min(index, parent + poolNeighborsMax)).filter(isReachable);
  }

  nextRound(now: Moment): void {
    for (const group of [this.#placed, this.#invited, this.#anonymous])
      for (const { peer, heardMs } of group.values())
        if (now.ms - heardMs > this.#silentMs) group.delete(peer);
    const anonymousFirst = (): Place[] =>
      [...this.#placed.values()].sort((a, b) => Number(a.isInvited) - Number(b.isInvited));
    for (const place of anonymousFirst()) {
      const wanted = this.#placed.size + (place.isInvited ? 0 : this.#invited.size);
      if (wanted > this.#capacity()) this.#requeue(place);
    }
    this.#fill(now);
    // An anonymous peer never takes an invited one's place.
    const queue = this.#queueOf(this.#invited.size > 0);
    const over = [...this.#placed.values()].filter(
      (place) => this.#queueOf(place.isInvited) === queue && isOver(place, now),
    );
    for (const place of over.slice(0, Math.min(queue.size, this.#turnsPerRound))) this.#requeue(place);
    this.#fill(now);
  }

  get #turnsPerRound(): number {
    return Math.max(1, Math.ceil(this.#placed.size / turnRounds));
  }

  #queueOf(isInvited: boolean): Map<PeerId, Applicant> {
    return isInvited ? this.#invited : this.#anonymous;
  }

  #requeue({ peer, isInvited, heardMs }: Place): void {
    this.#placed.delete(peer);
    this.#queueOf(isInvited).set(peer, { peer, isInvited, heardMs });
  }

  #fill(now: Moment): void {
    const capacity = this.#capacity();
    for (const queue of [this.#invited, this.#anonymous])
      for (const next of queue.values()) {
        if (this.#placed.size >= capacity) return;
        queue.delete(next.peer);
        this.#placed.set(next.peer, { ...next, turnEnd: undefined, active: now });
      }
  }
}
