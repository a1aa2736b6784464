import type { PeerId, RunConfig } from '@murmuration/base';
import { lowerMedian, readLedgerState, type WeighedDelta, weighEntries } from '@murmuration/protocol';
import type { Store } from '@murmuration/store';
import { fromString } from 'uint8arrays/from-string';

/** What the ledger says of a peer that took part in certified rounds. */
export interface Participant {
  readonly peer: PeerId;
  readonly isMember: boolean;
  /** Its certified tokens, and their share of those of all. */
  readonly tokens: number;
  readonly share: number;
  /** The newest round with its work; 0: none yet. */
  readonly round: number;
  /** Tokens in the latest rounds. */
  readonly tokensLately: number;
  /** Its share of the aggregate in the latest rounds, by the protocol's weights; all sum to 1 once there is a delta. */
  readonly weight: number;
}

export interface CertifiedDelta extends WeighedDelta {
  readonly round: number;
}

/** The usual distance between some deltas of a peer: a single absence does not change it. */
export function roundsPerDelta(deltas: readonly CertifiedDelta[]): number {
  const gaps = deltas.slice(1).map(({ round }, index) => round - (deltas[index] as CertifiedDelta).round);
  return Math.max(1, lowerMedian(gaps) ?? 1);
}

interface Standing {
  isMember: boolean;
  tokens: number;
  round: number;
  /** Its newest ones, the oldest first. */
  deltas?: readonly CertifiedDelta[];
  /** The round of its first delta, if that was read. */
  since?: number;
}

/** So many deltas of each peer tell its pace. */
const deltasKept = 7;
/** So many of the newest rounds are `lately`. */
export const latelyRounds = 20;
/** Entries of the ledger that are read at a time. With 256 contributions each they take 20 ms. */
const entriesAtOnce = 8;

const sumOf = (deltas: readonly WeighedDelta[] = [], key: 'tokens' | 'weight'): number =>
  deltas.reduce((sum, delta) => sum + delta[key], 0);

type LedgerOnDisk = Pick<Store, 'state' | 'firstHeight' | 'lastHeight'>;

/**
 * Follows who takes part, round by round: from the newest ledger state in the folder, or from the first round. Whether
 * somebody is a member is as of that state, or as the running peer says.
 */
export class Participants {
  readonly #run: RunConfig;
  readonly #standings = new Map<PeerId, Standing>();
  /** The deltas of each of the latest rounds. */
  readonly #lately: (readonly CertifiedDelta[])[] = [];
  #weigh: ReturnType<typeof weighEntries>;
  #round = 0;

  constructor(run: RunConfig, store: LedgerOnDisk) {
    this.#run = run;
    this.#weigh = this.#begin(store);
  }

  /** The newest round that was read. */
  get round(): number {
    return this.#round;
  }

  /** The deltas of that round. */
  get newestDeltas(): readonly CertifiedDelta[] {
    return this.#lately.at(-1) ?? [];
  }

  /** Whether the model is fitted to the pooled samples of several peers. The loss of one may then rise as the model improves. */
  get arePooled(): boolean {
    const authors = [...this.#standings.values()].filter(({ tokens }) => tokens > 0);
    return this.#run.aggregation.weights === 'samples' && authors.length > 1;
  }

  /** A peer's newest deltas, the oldest first. */
  deltasOf(peer: PeerId): readonly CertifiedDelta[] {
    return this.#standings.get(peer)?.deltas ?? [];
  }

  /** Over how many rounds a peer's `tokensLately` were made: a newcomer was not there for all. */
  roundsLately(peer: PeerId): number {
    const { since = 0, deltas = [] } = this.#standings.get(peer) ?? {};
    return Math.max(1, Math.min(this.#lately.length, this.#round - since + roundsPerDelta(deltas)));
  }

  /** Reads on; returns whether there is more. */
  follow(store: LedgerOnDisk & Pick<Store, 'entries'>): boolean {
    const { snapshotEvery } = this.#run;
    const snapshot = Math.floor(((store.lastHeight() ?? 0) - latelyRounds) / snapshotEvery) * snapshotEvery;
    // The peer took a checkpoint meanwhile, or nobody has looked for long.
    if ((store.firstHeight() ?? 0) > this.#round + 1 || (snapshot > this.#round && store.state(snapshot)))
      this.#weigh = this.#begin(store);
    const entries = store.entries(this.#round + 1, entriesAtOnce);
    for (const { height, bytes } of entries) {
      const deltas = this.#weigh(bytes).map((delta) => ({ ...delta, round: height }));
      for (const delta of deltas.toSorted((a, b) => a.sequence - b.sequence)) {
        const standing = this.#standings.get(delta.author) ?? { isMember: false, tokens: 0, round: 0 };
        if (standing.round === 0) standing.since = height;
        standing.tokens += delta.tokens;
        standing.round = height;
        standing.deltas = [...(standing.deltas ?? []), delta].slice(-deltasKept);
        this.#standings.set(delta.author, standing);
      }
      this.#lately.push(deltas);
      this.#round = height;
    }
    this.#lately.splice(0, this.#lately.length - latelyRounds);
    return entries.length === entriesAtOnce;
  }

  /**
   * Who brought most comes first; of equals, to a hundredth, always the same. `members`: as the running peer knows them;
   * `present`: who is listed also without certified work.
   */
  list(members?: readonly PeerId[], present: readonly PeerId[] = []): readonly Participant[] {
    const known = members && new Set(members);
    for (const member of members ?? [])
      if (!this.#standings.has(member)) this.#standings.set(member, { isMember: true, tokens: 0, round: 0 });
    const deltas = this.#lately.flat();
    const lately = Map.groupBy(deltas, ({ author }) => author);
    const weightOfAll = sumOf(deltas, 'weight');
    const newcomers = present
      .filter((peer) => !this.#standings.has(peer))
      .map((peer) => [peer, { isMember: false, tokens: 0, round: 0 }] as const);
    const ofAll = this.#standings.values().reduce((sum, { tokens }) => sum + tokens, 0);
    return [...this.#standings, ...newcomers]
      .map(([peer, { isMember, tokens, round }]) => ({
        peer,
        isMember: known?.has(peer) ?? isMember,
        tokens,
        share: ofAll > 0 ? tokens / ofAll : 0,
        round,
        tokensLately: sumOf(lately.get(peer), 'tokens'),
        weight: weightOfAll > 0 ? sumOf(lately.get(peer), 'weight') / weightOfAll : 0,
      }))
      .sort((a, b) => Math.round(100 * b.share) - Math.round(100 * a.share) || (a.peer < b.peer ? -1 : 1));
  }

  /**
   * From the newest state that leaves enough rounds to tell who is fast, or else from an older or a newer one: a peer that
   * slept, or came late, lacks the rounds before.
   */
  #begin(store: LedgerOnDisk): ReturnType<typeof weighEntries> {
    const { snapshotEvery, founders, follows } = this.#run;
    const newest = store.lastHeight() ?? 0;
    const first = store.firstHeight() ?? newest + 1;
    let from = first - 1;
    let bytes: Uint8Array | undefined;
    for (
      let height = Math.floor(newest / snapshotEvery) * snapshotEvery;
      height > 0 && height >= first - 1 && !(bytes && from <= newest - latelyRounds);
      height -= snapshotEvery
    ) {
      const state = store.state(height);
      if (state) [from, bytes] = [height, state];
    }
    bytes ??= follows && fromString(follows.state, 'base64url');
    this.#lately.length = 0;
    this.#standings.clear();
    for (const founder of founders) this.#standings.set(founder, { isMember: true, tokens: 0, round: 0 });
    this.#round = from;
    const { members = [], guests = [] } = bytes ? readLedgerState(bytes) : {};
    for (const { peer, tokens, contributed } of members)
      this.#standings.set(peer, { isMember: true, tokens, round: contributed });
    for (const { peer, tokens, seen } of guests)
      this.#standings.set(peer, { isMember: false, tokens, round: seen });
    return weighEntries(this.#run, bytes);
  }
}
