/** What the ledger says after a block, beside θ: a function of the blocks so far, hashed into every state root. */
import type { Cid, PeerId, RunConfig } from '@murmuration/base';
import type { Contribution } from './block.ts';
import { once } from './collections.ts';
import { guestsKept } from './defaults.ts';
import type { ConvergencePart } from './ledger/convergence.ts';
import type { EvaluationsPart } from './ledger/evaluations.ts';
import type { SampleCountsPart } from './ledger/sample-counts.ts';
import type { StandingsPart } from './ledger/standings.ts';
import { standingFactor } from './ledger/standings.ts';
import type { TextsPart } from './ledger/texts.ts';
import type { RestartsPart } from './ledger/warm-restarts.ts';
import type { Membership } from './roster.ts';
import { chooseVoters } from './roster.ts';
import type { WeightContext } from './weights.ts';

/** What one of the last blocks certified. */
export interface RecentBlock {
  readonly height: number;
  readonly contributions: readonly Cid[];
  readonly blobs: readonly Cid[];
  readonly authors: readonly PeerId[];
  /** The heights that their contributions build on, in the same order. */
  readonly bases: readonly number[];
}

/** A peer that is no member: it was in certified rounds, was invited as a guest, or was a member once. */
export interface Guest {
  readonly peer: PeerId;
  /** Certified rounds since it was a member last. */
  readonly rounds: number;
  /** All its certified tokens. */
  readonly tokens: number;
  /** Height of the newest block that knew of it. */
  readonly seen: number;
  /** The founders invited it, or it was a member: it goes before others, and is forgotten after them. */
  readonly vouched: boolean;
}

/** How often an invitation, named by the CID of its terms, admitted its peer. */
interface InvitationUse {
  readonly invitation: Cid;
  readonly expires: number;
  readonly uses: number;
}

export interface LedgerState
  extends Membership,
    TextsPart,
    SampleCountsPart,
    RestartsPart,
    StandingsPart,
    EvaluationsPart,
    ConvergencePart {
  /** The epoch to which the next block belongs. */
  readonly epoch: number;
  /** By the height at which they were seen, the oldest first. */
  readonly guests: readonly Guest[];
  /** Who contradicted its own signature: never a member again, and no contribution of it counts. Sorted. */
  readonly convicted: readonly PeerId[];
  readonly invitations: readonly InvitationUse[];
  /** Lower medians of member norms of the last blocks that had any, oldest first. */
  readonly norms: readonly number[];
  /** Tokens certified so far. */
  readonly tokens: number;
  /** The last `lateHeights` blocks, oldest first: nothing in them may be certified again. */
  readonly recent: readonly RecentBlock[];
  /** The last openings that the chain went on by, oldest first. */
  readonly recoveries: readonly Recovery[];
  /** Where the run ends, once founders have moved that; absent while it is where the settings say. */
  readonly end?: RunEnd;
}

/** Height of the run's last block, the number of that change, and the height of the block that made it. */
export interface RunEnd {
  readonly rounds: number;
  readonly number: number;
  readonly height: number;
}

/** Where the run ends after a block with this state. */
export const endOf = (run: Pick<RunConfig, 'rounds'>, { end }: Pick<LedgerState, 'end'>): RunEnd =>
  end ?? { rounds: run.rounds, number: 0, height: 0 };

/** An opening, named by its CID, that blocks above a height follow from. */
export interface Recovery {
  readonly opening: Cid;
  readonly height: number;
  readonly authority: 'survivors' | 'founders';
}

const peersOf = once((members: LedgerState['members']): readonly PeerId[] => members.map(({ peer }) => peer));

export const memberPeers = ({ members }: LedgerState): readonly PeerId[] => peersOf(members);

/** Contributions and blobs of the last `lateHeights` blocks. */
export const recentNames: (state: LedgerState) => ReadonlySet<Cid> = once(
  ({ recent }) => new Set(recent.flatMap(({ contributions, blobs }) => [...contributions, ...blobs])),
);

/** Authors of the last `lateHeights` blocks. */
export const recentAuthors: (state: LedgerState) => ReadonlySet<PeerId> = once(
  ({ recent }) => new Set(recent.flatMap(({ authors }) => authors)),
);

/** Who built on which height: an author has one contribution on each, however late it comes. */
export const slotOf = ({ author, baseHeight }: Pick<Contribution, 'author' | 'baseHeight'>): string =>
  `${author}/${baseHeight}`;

/** Slots that the last `lateHeights` blocks filled. */
export const recentSlots: (state: LedgerState) => ReadonlySet<string> = once(
  ({ recent }) =>
    new Set(
      recent.flatMap(({ authors, bases }) =>
        authors.map((author, index) => slotOf({ author, baseHeight: bases[index] as number })),
      ),
    ),
);

/** The certified tokens of all that the ledger knows. */
const tokensOf: (state: LedgerState) => ReadonlyMap<PeerId, number> = once(
  ({ members, guests }) => new Map([...guests, ...members].map(({ peer, tokens }) => [peer, tokens])),
);

/** What weighs the contributions of the block after this state. */
export const weightContext = (run: RunConfig, state: LedgerState): WeightContext => ({
  run,
  members: memberPeers(state),
  norms: state.norms,
  lately: recentAuthors(state),
  ...(state.samples && { samples: state.samples }),
  ...(run.aggregation.weights === 'text' && {
    authors: { tokens: tokensOf(state), texts: state.texts ?? [] },
  }),
  ...(run.scores?.weigh && { standingOf: (author: PeerId) => standingFactor(state, author) }),
});

/** The state with the voters of its epoch, which its members begin. */
export function openEpoch(run: RunConfig, state: LedgerState): LedgerState {
  const voters = chooseVoters(state.members, run.membership.votersMax);
  const chosen = new Set(voters);
  const members = state.members.map((member) =>
    chosen.has(member.peer) ? { ...member, voted: state.epoch } : member,
  );
  return { ...state, members, voters };
}

/** As many guests as the ledger keeps: the oldest go, those that nobody vouched for first. */
export function keepGuests(guests: readonly Guest[]): Guest[] {
  let surplus = Math.max(0, guests.length - guestsKept);
  const kept = guests.filter(({ vouched }) => vouched || surplus-- <= 0);
  return kept.slice(-guestsKept);
}
