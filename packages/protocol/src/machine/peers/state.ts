/** Where the other peers stand, and what they may still cost us. */
import type { Cid, PeerId } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import type { Seen } from '../../collections.ts';
import { CountedMap } from '../../collections.ts';
import type { Presence } from '../../statements/statement.ts';

/** How well the ledger knows a peer. */
export type PeerClass = 'member' | 'guest' | 'stranger';

/** Checks left at a time; it fills up again. */
export interface Bucket {
  left: number;
  at: number;
}

export interface Budget {
  readonly buckets: Map<string, Bucket>;
  /** The final block since which the deltas below were asked for. */
  of: BlockId | undefined;
  readonly bytes: Record<PeerClass, number>;
  /** Deltas asked for, by author. */
  readonly asked: Map<PeerId, number>;
  /** Lots of the round, so that a flood is hashed once. */
  readonly lots: Map<PeerId, string>;
}

const createBudget = (): Budget => ({
  buckets: new Map(),
  of: undefined,
  bytes: { member: 0, guest: 0, stranger: 0 },
  asked: new Map(),
  lots: new Map(),
});

/** A statement of the next epoch, and who is said to have signed it: of a certificate nobody. */
export interface Deferred {
  readonly signer: PeerId | undefined;
  readonly bytes: Uint8Array;
}

export interface PeerStanding {
  /** Of its newest presence. */
  readonly life: number;
  count: number;
  readonly epoch: number;
  readonly view: number;
  readonly head: number;
  readonly final: number;
  /** Its newest final block. */
  readonly block: BlockId;
  /** What its presences at that block name, one set each. */
  readonly holds: readonly ReadonlySet<string>[];
  readonly offers: Presence['offers'];
  readonly alwaysOn: Presence['alwaysOn'];
  readonly stops: boolean;
  /** Syncs from this peer at this claimed height that brought nothing, and when to ask it again. */
  failures: number;
  retryAt: number;
  heardAt: number;
}

/** Where a peer stands in a recovery that is not ours, or on the regular chain while we look from inside a recovery. */
export interface PeerElsewhere {
  readonly life: number;
  readonly count: number;
  readonly opening: Cid | null;
  readonly final: number;
  readonly heardAt: number;
}

export interface Peers {
  readonly connected: Set<PeerId>;
  readonly standings: CountedMap<PeerId, PeerStanding>;
  readonly elsewhere: Map<PeerId, PeerElsewhere>;
  /** When something new came last that a member has signed. */
  readonly spokeAt: Map<PeerId, number>;
  /** Somebody was heard, or nobody for so long after the start that we go on alone. */
  heard: boolean;
  /** Two final blocks of one height were seen: nothing goes on here. */
  conflicted: boolean;

  readonly budget: Budget;
  /** Signatures that were found good. */
  readonly verified: Set<string>;
  /** Statements of the next epoch, by their hash. */
  readonly deferred: Map<string, Deferred>;
}

export const createPeers = (): Peers => ({
  connected: new Set(),
  standings: new CountedMap(),
  elsewhere: new Map(),
  spokeAt: new Map(),
  heard: false,
  conflicted: false,
  budget: createBudget(),
  verified: new Set(),
  deferred: new Map(),
});

/** The part that this room writes; others read `machine.peers`. */
export const writable = (machine: { readonly peers: Seen<Peers> }): Peers => machine.peers as Peers;
