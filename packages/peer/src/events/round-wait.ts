/** What the current round has received so far. Stalls are diagnosed from this. */
import type { PeerId } from '@murmuration/base';
import type { Contribution, ReplicaView } from '@murmuration/protocol';
import { listedGuestsMax, relayedMs, roundAuthorsMax } from '../defaults.ts';

export interface RoundWait {
  /** When the round began here: with the newest block, when this peer had caught up, or in a trusted run when a member returned. */
  readonly sinceMs: number;
  /** How many members have announced a delta for it; in a trusted run, guests too. */
  readonly deltas: number;
  /** Some other peers that have announced one, or are connected, and are not members. */
  readonly guests: readonly PeerId[];
  /** Members that are not connected, but whose messages arrive through other peers. */
  readonly relayed: readonly PeerId[];
  /** Before the first round after an amendment: voters that are connected, and have not followed it. */
  readonly unfollowed?: readonly PeerId[];
  /** Restored or moved voters whose votes count only once a round has registered their new vote key. */
  readonly uncounted?: readonly PeerId[];
}

export class RoundWaitWatch {
  readonly #now: () => number;
  readonly #heardMs = new Map<PeerId, number>();
  /** The base height of each author's newest delta. */
  readonly #bases = new Map<PeerId, number>();
  #membersOnline = 0;
  #round: { readonly head: number; readonly sinceMs: number } | undefined;

  constructor(now: () => number) {
    this.#now = now;
  }

  noteMessageOfMember(member: PeerId): void {
    this.#heardMs.set(member, this.#now());
  }

  noteDisconnected(peer: PeerId): void {
    this.#heardMs.delete(peer);
  }

  noteContribution({ author, baseHeight }: Pick<Contribution, 'author' | 'baseHeight'>): void {
    const newest = Math.max(baseHeight, this.#bases.get(author) ?? 0);
    this.#bases.delete(author);
    this.#bases.set(author, newest);
    const [oldest] = this.#bases.keys();
    if (oldest && this.#bases.size > roundAuthorsMax) this.#bases.delete(oldest);
  }

  /** R142: Once the round after `height` has a delta, the authors of the last round that have announced none for it. */
  lateAuthors(height: number): readonly PeerId[] {
    if (!this.#bases.values().some((base) => base >= height)) return [];
    return [...this.#bases].flatMap(([author, base]) => (base === height - 1 ? [author] : []));
  }

  look(
    view: Pick<ReplicaView, 'head' | 'members' | 'phase' | 'unheard' | 'uncounted'>,
    connected: readonly PeerId[],
    isTrusted: boolean,
  ): RoundWait {
    const { head, members, phase, unheard, uncounted } = view;
    const nowMs = this.#now();
    for (const [peer, heardMs] of this.#heardMs) if (nowMs - heardMs > relayedMs) this.#heardMs.delete(peer);
    const online = members.filter((member) => this.#heardMs.has(member) || connected.includes(member)).length;
    const hasReturned = isTrusted && online > this.#membersOnline;
    this.#membersOnline = online;
    if (phase !== 'running' || this.#round?.head !== head.height || hasReturned)
      this.#round = { head: head.height, sinceMs: nowMs };
    const authors = [...this.#bases].flatMap(([author, base]) => (base >= head.height ? [author] : []));
    const guests = [...new Set([...authors, ...connected])].filter((peer) => !members.includes(peer));
    return {
      sinceMs: this.#round.sinceMs,
      deltas: authors.filter((author) => isTrusted || members.includes(author)).length,
      guests: guests.slice(0, listedGuestsMax),
      relayed: members.filter((member) => this.#heardMs.has(member) && !connected.includes(member)),
      ...(unheard && { unfollowed: unheard.filter((voter) => connected.includes(voter)) }),
      ...(uncounted && { uncounted }),
    };
  }
}
