/** What a machine knows of recoveries: of the one that has its engine, of the one that it is of, of those to come. */

import type { Cid, PeerId } from '@murmuration/base';
import type { Seen } from '../collections.ts';
import { longAgo } from '../defaults.ts';
import type { BlockRecord } from '../ledger/block-record.ts';
import type { Opening } from '../statements/opening.ts';

/** A regular machine whose engine a recovery has. */
export interface Dormancy {
  /** The newest final block of the recovery; the fork while there is none. */
  adoptable: BlockRecord;
  /** Whether we voted to finalize something in the recovery that is not final yet. */
  isCalm: boolean;
  readonly opening: Opening;
  /** Since when a regular quorum is there. */
  quorumSince: number | undefined;
}

export interface Recovery {
  /** While a recovery has the engine: what the regular machine knows of it. */
  dormant: Dormancy | undefined;
  /** In a recovery: whether something new may be voted for, and whether anything may. */
  halted: 'no' | 'new' | 'all';
  /** What the driver was given of founders: it waits until the engine has come to its block. */
  given: Opening | undefined;
  /** When a block became final last, in the recovery if there is one. */
  progressAt: number;
  /** Recoveries that this peer has left: it votes in them no more. */
  readonly leftOpenings: Set<Cid>;
  /** Blocks to come must be applied one by one: the local parameters hold what some of them say. */
  replays: boolean;
  /** How survivors find to an opening: since when the epoch is stalled, when we signed last, who did not sign. */
  readonly gathering: { stalledAt: number | undefined; signedAt: number; readonly deaf: Set<PeerId> };
}

export const createRecovery = (): Recovery => ({
  dormant: undefined,
  halted: 'no',
  given: undefined,
  progressAt: 0,
  leftOpenings: new Set(),
  replays: false,
  gathering: { stalledAt: undefined, signedAt: longAgo, deaf: new Set() },
});

/** The part that this room writes; others read `machine.recovery`. */
export const writable = (machine: { readonly recovery: Seen<Recovery> }): Recovery =>
  machine.recovery as Recovery;
