import type { PeerEvent, PeerStatus } from '@murmuration/peer';
import { peersInWords } from './peer-names.ts';

/** What happens round after round, and is told together. */
export type RoundEvent = Extract<PeerEvent, { kind: 'certified' | 'skipped' | 'expired' }>;

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);

const membersInWords = (status: PeerStatus | undefined): string =>
  status?.members && !status.volunteer ? `, ${status.membersConnected} of ${status.members} members` : '';

/** Rounds that were certified one after another, and what went wrong meanwhile. */
export class RoundSpan {
  #first = 0;
  #last = 0;
  #count = 0;
  #own = 0;
  #skipped = 0;
  /** Views that were skipped while this peer was to propose. */
  #missed = 0;
  #expired = 0;
  /** How many members were there, and in how many rounds. */
  readonly #members = new Map<string, number>();
  /** How many peers' work the rounds had. */
  readonly #authors = new Set<number>();

  get isEmpty(): boolean {
    return this.#count + this.#skipped + this.#missed + this.#expired === 0;
  }

  /** `status`: the newest one, which knows how many members are there. */
  add(event: RoundEvent, status: PeerStatus | undefined): void {
    if (event.kind === 'skipped' && event.proposer && event.proposer === status?.peer) this.#missed++;
    else if (event.kind === 'skipped') this.#skipped++;
    else if (event.kind === 'expired') this.#expired++;
    else {
      if (this.#count === 0) this.#first = event.round;
      this.#last = event.round;
      this.#count++;
      if (event.own) this.#own++;
      this.#authors.add(event.authors.length);
      const members = membersInWords(status);
      this.#members.set(members, (this.#members.get(members) ?? 0) + 1);
    }
  }

  inWords(status: PeerStatus | undefined): string {
    const [most] = [...this.#members].toSorted(([, a], [, b]) => b - a);
    return [
      this.#rounds + (status?.trusted ? this.#authorsInWords : (most?.[0] ?? membersInWords(status))),
      ...(status?.trains === false || status?.volunteer || this.#own === this.#count ? [] : [this.#share]),
      ...(this.#skipped > 0 ? [`${times(this.#skipped)} a member missed its turn to propose`] : []),
      ...(this.#missed > 0
        ? [`${times(this.#missed)} this peer was too busy to propose a round in time`]
        : []),
      ...(this.#expired > 0
        ? [`${times(this.#expired)} this peer's contribution was late and carried over to the next round`]
        : []),
    ].join('; ');
  }

  get #rounds(): string {
    if (this.#count === 0) return 'no round certified';
    const which = this.#count === 1 ? `round ${this.#last}` : `rounds ${this.#first}–${this.#last}`;
    return `${which} certified`;
  }

  get #authorsInWords(): string {
    if (this.#count === 0) return '';
    const [least, most] = [Math.min(...this.#authors), Math.max(...this.#authors)];
    return `, with contributions from ${least < most ? `${least} to ` : ''}${peersInWords(most)}`;
  }

  get #share(): string {
    if (this.#own === 0) return 'no contribution from this peer';
    return `this peer contributed to ${this.#own} of them`;
  }
}
