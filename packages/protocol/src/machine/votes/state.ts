/** What was voted in the undecided views of this epoch, by all and by us; and whose signatures count. */

import type { Cid, PeerId } from '@murmuration/base';
import type { BlockId } from '../../block.ts';
import type { Seen } from '../../collections.ts';
import { longAgo } from '../../defaults.ts';
import type { Announcement, BlockRecord } from '../../ledger/block-record.ts';
import type { LedgerState } from '../../state.ts';
import type { Certificate } from '../../statements/certificate.ts';
import type { Evidence } from '../../statements/evidence.ts';
import type { Opening } from '../../statements/opening.ts';
import type { RekeyRequest } from '../../statements/request.ts';
import type { Proposal } from '../../statements/statement.ts';
import type { EpochId } from '../../statements/vote.ts';
import type { DurableRecord } from '../interface.ts';

export interface CountedVote {
  readonly block: BlockId | undefined;
  readonly signature: Uint8Array;
  /** Where the vote was signed by a key that the ledger did not know yet. */
  readonly rekey: RekeyRequest | undefined;
}

export interface ViewSlot {
  readonly of: EpochId;
  /** Of the epoch: whose vote keys count. */
  readonly state: LedgerState;
  readonly notarize: Map<PeerId, CountedVote>;
  readonly skip: Map<PeerId, CountedVote>;
  readonly finalize: Map<PeerId, CountedVote>;
  notarized?: Certificate;
  skipped?: Certificate;
  proposal?: {
    readonly proposal: Proposal;
    readonly bytes: Uint8Array;
    problem?: string;
    record?: BlockRecord;
  };
}

export interface Votes {
  /** Views up to this one are decided. */
  floor: number;
  view: number;
  readonly views: Map<number, ViewSlot>;
  /** Slots of the last decided views, by opening and view: what is contradicted late is noticed all the same. */
  readonly decidedViews: Map<string, ViewSlot>;
  /** The contributions of proposals, by the name of their list. */
  readonly lists: Map<Cid, readonly Announcement[]>;
  /** Finalize certificate of a block that we do not know yet. */
  pendingFinality: Certificate | undefined;
  readonly lastVote: Map<PeerId, number>;
  /** Everybody counts as active at this view: we have just arrived in the epoch. */
  activeSince: number;

  viewDeadline: number | undefined;
  /** When the timer of that deadline began. */
  viewSince: number;
  /** How long the last proposals of others took after their view began here, ms. */
  readonly proposalWaits: number[];
  /** When the last connection to a peer ended. */
  readonly partedAt: Map<PeerId, number>;

  /** Own votes by `<epoch>/<view>/<choice>`. */
  readonly ownVotes: Map<string, Uint8Array>;
  /** Own proposals by `<epoch>/<view>`. */
  readonly ownProposals: Map<string, { readonly bytes: Uint8Array; readonly list: Uint8Array }>;
  /** Notarizations found at the start, until the views are open. */
  readonly restored: Certificate[];
  /** Own votes and proposals found at the start, of epochs that the chain has not come to. */
  later: DurableRecord[];
  /** Something was signed by our vote key that we do not remember. */
  forgotten: boolean;
  /**
   * Votes may be signed from then on. A life that began with nothing has forgotten nothing: since long ago. A peer that
   * has started again listens first. Undefined: it hears no voter yet.
   */
  signsFrom: number | undefined;
  /** When the last connection to another voter ended. */
  apartSince: number;
  /** When this peer was a voter last. */
  votedAt: number;

  /** At most one piece against each peer. */
  readonly evidence: Map<PeerId, Evidence>;
  /** Renewals that the ledger took, by the new key: evidence by such a key needs them. */
  readonly rekeys: Map<PeerId, RekeyRequest>;
  /** Openings at the newest final block, by name. */
  readonly openings: Map<Cid, Opening>;
}

export const createVotes = (): Votes => ({
  floor: -1,
  view: 0,
  views: new Map(),
  decidedViews: new Map(),
  lists: new Map(),
  pendingFinality: undefined,
  lastVote: new Map(),
  activeSince: 0,
  viewDeadline: undefined,
  viewSince: 0,
  proposalWaits: [],
  partedAt: new Map(),
  ownVotes: new Map(),
  ownProposals: new Map(),
  restored: [],
  later: [],
  forgotten: false,
  signsFrom: longAgo,
  apartSince: longAgo,
  votedAt: longAgo,
  evidence: new Map(),
  rekeys: new Map(),
  openings: new Map(),
});

/** The part that this room writes; others read `machine.votes`. */
export const writable = (machine: { readonly votes: Seen<Votes> }): Votes => machine.votes as Votes;
