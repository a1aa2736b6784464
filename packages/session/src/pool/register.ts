/** Whose work a host has merged and whom it has evicted, for its owner and for generative replay. It outlasts restarts and amendments. */
import { decodeCbor, encodeCbor, type PeerId } from '@murmuration/base';
import { keepAtMost } from '@murmuration/protocol';
import { addTokens } from './add-tokens.ts';
import { evictionRounds, registerMax } from './defaults.ts';
import type { HostPorts, PooledDelta } from './ports.ts';

export interface Eviction {
  readonly round: number;
  readonly reason: 'harmful' | 'malformed';
}

/** It expires with round `until`, unless the host's owner has lifted it. */
export type ListedEviction = Eviction & { readonly until: number; readonly isReadmitted?: true };

export interface RegisteredVolunteer {
  readonly peer: PeerId;
  /** In the rounds `first` to `last`. `hasEarlier`: its receipt shows work before these. */
  readonly merged?: {
    readonly first: number;
    readonly last: number;
    readonly deltas: number;
    readonly tokens: number;
    readonly hasEarlier: boolean;
  };
  readonly evicted?: ListedEviction;
}

type Credit = Readonly<Record<'deltas' | 'tokens', number>>;
/** A tuple, since all are written each round. */
type Work = readonly [first: number, last: number, deltas: number, tokens: number, hasEarlier: boolean];
type Stored = [work: [PeerId, Work][], evictions: [PeerId, Eviction][]];

const listed = (eviction: Eviction, liftedRound: number | undefined): ListedEviction => ({
  ...eviction,
  until: eviction.round + evictionRounds,
  ...(liftedRound === eviction.round && { isReadmitted: true }),
});

export class Register {
  readonly #storage: HostPorts['register'];
  /** Both have the oldest first. They are apart, so that newcomers do not displace evictions. */
  readonly #work: Map<PeerId, Work>;
  readonly #evictions: Map<PeerId, Eviction>;

  constructor(storage: HostPorts['register']) {
    const stored = storage?.load();
    const [work, evictions] = stored ? (decodeCbor(stored) as Stored) : [];
    this.#storage = storage;
    this.#work = new Map(work);
    this.#evictions = new Map(evictions);
  }

  /** The last one, even if it is over. */
  evictionOf(peer: PeerId): ListedEviction | undefined {
    const eviction = this.#evictions.get(peer);
    return eviction && listed(eviction, this.#storage?.readmissions?.()?.[peer]);
  }

  isEvicted(peer: PeerId, round: number): boolean {
    const eviction = this.evictionOf(peer);
    return eviction !== undefined && !eviction.isReadmitted && round < eviction.until;
  }

  evict(peer: PeerId, eviction: Eviction): void {
    this.#evictions.delete(peer);
    this.#evictions.set(peer, eviction);
    this.#save();
  }

  noteMerged(merged: readonly PooledDelta[], round: number, hasCredit: (peer: PeerId) => boolean): void {
    for (const { author, tokens: more } of merged) {
      const [first = round, , deltas = 0, tokens = 0, hasEarlier = hasCredit(author)] =
        this.#work.get(author) ?? [];
      this.#work.delete(author);
      this.#work.set(author, [
        Math.min(first, round),
        round,
        deltas + 1,
        addTokens(tokens, more),
        hasEarlier,
      ]);
    }
    this.#save();
  }

  /** Lists the work that a receipt shows and a restored host has lost, and returns it. `deltasEver` are of all volunteers. */
  recover(
    peer: PeerId,
    receipt: Credit & { readonly round: number },
    deltasEver: number,
  ): Credit | undefined {
    const work = this.#work.get(peer);
    const [first = receipt.round, , deltas = 0, tokens = 0, hasEarlier = true] = work ?? [];
    if (receipt.deltas <= deltas) return undefined;
    // Otherwise the totals may include that work already.
    const isWhole = !hasEarlier || this.#work.values().reduce((sum, each) => sum + each[2], 0) === deltasEver;
    if (!isWhole) return undefined;
    this.#work.set(peer, [first, receipt.round, receipt.deltas, receipt.tokens, hasEarlier]);
    this.#save();
    return { deltas: receipt.deltas - deltas, tokens: Math.max(0, receipt.tokens - tokens) };
  }

  /** By first round; those without merged work come last. */
  list(): readonly RegisteredVolunteer[] {
    const all = new Map<PeerId, RegisteredVolunteer>();
    const work = [...this.#work].sort(([, [a]], [, [b]]) => a - b);
    for (const [peer, [first, last, deltas, tokens, hasEarlier]] of work)
      all.set(peer, { peer, merged: { first, last, deltas, tokens, hasEarlier } });
    const lifted = this.#storage?.readmissions?.();
    for (const [peer, eviction] of this.#evictions)
      all.set(peer, { peer, ...all.get(peer), evicted: listed(eviction, lifted?.[peer]) });
    return [...all.values()];
  }

  #save(): void {
    keepAtMost(this.#work, registerMax);
    keepAtMost(this.#evictions, registerMax);
    this.#storage?.save(encodeCbor([[...this.#work], [...this.#evictions]] satisfies Stored));
  }
}
