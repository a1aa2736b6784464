/**
 * Whether others can dial this node, and where. A peer of the run that sees us from beyond our own network dials back:
 * the addresses that we know of, and our port at the address from which we come, as a router forwards it. One that it
 * reaches is announced; one that two peers have tried in vain is announced no more.
 */
import { getNetConfig } from '@libp2p/utils';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';
import type { PeerId } from '@murmuration/base';
import { reachAgainMs, reachRetryMs, triedMax } from '../defaults.ts';
import { shortName } from '../log.ts';
import { bare, hostOf, isPublic } from './address.ts';
import type { DialOutcome } from './dial-outcome.ts';
import type { OwnAddresses } from './own-addresses.ts';

/** The results of other peers' attempts to dial this node. */
export interface Reachability {
  /** Absent until a peer from beyond our own network has tried. */
  readonly reachable?: boolean;
  /** The newest attempts. */
  readonly tried: readonly { readonly address: string; readonly outcome: DialOutcome; readonly by: PeerId }[];
  /** How far our clock is ahead of another peer's, in ms. */
  readonly clockAheadMs?: number;
}

/** What came of dialling an address of this node. */
export interface Tried {
  readonly address: Multiaddr;
  readonly outcome: DialOutcome;
}

interface Attempt extends Tried {
  readonly by: PeerId;
  readonly atMs: number;
}

export class ReachabilityWatch {
  readonly #own: OwnAddresses;
  readonly #now: () => number;
  #attempts: readonly Attempt[] = [];
  #dueMs = 0;
  #clockAheadMs: number | undefined;
  readonly #seenAt = new Map<string, string>();
  #hasMoved = false;
  #wasDialled = false;

  constructor(own: OwnAddresses, now: () => number) {
    this.#own = own;
    this.#now = now;
  }

  get isDue(): boolean {
    return this.#now() >= this.#dueMs;
  }

  /** What a peer that sees us at `observed` is to dial back. */
  candidates(observed: Multiaddr): Multiaddr[] {
    if (!isPublic(observed)) return [];
    const host = hostOf(observed);
    const known = this.#own.all().filter((address) => hostOf(address) === host);
    const { type } = getNetConfig(observed);
    const guessed = this.#own
      .listened()
      .map(bare)
      .filter((address) => address.startsWith(`/${type}/`))
      .map((address) => address.replace(/^\/ip[46]\/[^/]+/, `/${type}/${host}`));
    return [...new Set([...known.map(bare), ...guessed])].map((address) => multiaddr(address));
  }

  /** What a peer says of us when we meet: its clock, and the address from which we come. */
  noteMeeting({ timeMs, observed }: { readonly timeMs: number; readonly observed?: Multiaddr }): void {
    this.#clockAheadMs = Date.now() - timeMs;
    if (!observed) return;
    const host = hostOf(observed);
    if (host === undefined || !isPublic(observed)) return;
    const { type } = getNetConfig(observed);
    const before = this.#seenAt.get(type);
    this.#seenAt.set(type, host);
    this.#hasMoved ||= before !== undefined && before !== host;
  }

  /** Whether others have seen us come from a new address since the last call, as after a night's reconnection. */
  takeMove(): boolean {
    const hasMoved = this.#hasMoved;
    this.#hasMoved = false;
    return hasMoved;
  }

  /**
   * Somebody from another network has dialled us: no further proof is needed, and nothing that failed before counts.
   */
  noteDialled(): void {
    if (!this.#wasDialled) this.#own.trustAll();
    this.#wasDialled = true;
  }

  /** What a peer reports; returns whether what others are told of us may have changed. */
  note(by: PeerId, tried: readonly Tried[]): boolean {
    if (tried.length === 0) return false;
    const now = this.#now();
    const news = tried.map((one) => ({ ...one, by, atMs: now }));
    const isNews = (old: Attempt): boolean =>
      news.some(({ address }) => old.by === by && bare(old.address) === bare(address));
    this.#attempts = [...news, ...this.#attempts.filter((old) => !isNews(old))].slice(0, triedMax);
    for (const { address, outcome } of tried)
      if (outcome === 'connected') this.#own.learn(address, `reached by ${shortName(by)}`);
      else if (!this.#wasDialled && this.#failures(address) >= 2) this.#own.forget(address);
    this.#dueMs = now + (this.#isReached() ? reachAgainMs : reachRetryMs);
    return true;
  }

  /** On another network all begins anew. */
  reset(): void {
    this.#attempts = [];
    this.#wasDialled = false;
    this.#dueMs = 0;
    this.#own.forgetAll();
  }

  /** New addresses of our own are tried soon. */
  hurry(): void {
    this.#dueMs = 0;
  }

  current(): Reachability {
    return {
      ...((this.#attempts.length > 0 || this.#wasDialled) && { reachable: this.#isReached() }),
      tried: this.#attempts.map(({ address, outcome, by }) => ({ address: bare(address), outcome, by })),
      ...(this.#clockAheadMs !== undefined && { clockAheadMs: this.#clockAheadMs }),
    };
  }

  #isReached(): boolean {
    return this.#wasDialled || this.#attempts.some(({ outcome }) => outcome === 'connected');
  }

  /** Peers that have tried an address in vain, if none has reached it. */
  #failures(address: Multiaddr): number {
    const attempts = this.#attempts.filter((attempt) => bare(attempt.address) === bare(address));
    return attempts.some(({ outcome }) => outcome === 'connected') ? 0 : attempts.length;
  }
}
