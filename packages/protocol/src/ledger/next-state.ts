/** What the ledger says after a block, beside θ: a function of the blocks so far, hashed into every state root. */

import { type Cid, encodeCbor, merkleRoot, type PeerId, type RunConfig } from '@murmuration/base';
import { fromString } from 'uint8arrays/from-string';
import type { Contribution } from '../block.ts';
import { normHistory } from '../defaults.ts';
import { memberOf } from '../roster.ts';
import type { Hash } from '../rules.ts';
import { type Guest, keepGuests, type LedgerState, openEpoch, type RecentBlock } from '../state.ts';
import { clipBound, medianNorm } from '../weights.ts';
import { nextImproving } from './convergence.ts';
import { nextEvaluations } from './evaluations.ts';
import { applyChange, type Change } from './roster-change.ts';
import { nextSampleCounts } from './sample-counts.ts';
import { nextStandings } from './standings.ts';
import { nextTexts } from './texts.ts';
import { restartsSchedule } from './warm-restarts.ts';

/** Counts a round and its tokens for the guests among its authors. */
function countGuests(
  { guests, members }: LedgerState,
  tokensOf: ReadonlyMap<PeerId, number>,
  height: number,
): Guest[] {
  const known = new Set(members.map(({ peer }) => peer));
  const before = new Map(guests.map((guest) => [guest.peer, guest]));
  const seen = [...tokensOf]
    .filter(([author]) => !known.has(author))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([peer, tokens]) => {
      const guest = before.get(peer);
      const { rounds, tokens: earlier, vouched } = guest ?? { rounds: 0, tokens: 0, vouched: false };
      return { peer, rounds: rounds + 1, tokens: earlier + tokens, seen: height, vouched };
    });
  return keepGuests([...guests.filter(({ peer }) => !tokensOf.has(peer)), ...seen]);
}

/** R109: The state after a block of this height. Its contributions and changes were checked against `state`. */
export function nextState(
  run: RunConfig,
  state: LedgerState,
  height: number,
  contributions: readonly Contribution[],
  changes: readonly Change[],
): LedgerState {
  const tokensOf = new Map<PeerId, number>();
  for (const { author, tokens } of contributions) tokensOf.set(author, (tokensOf.get(author) ?? 0) + tokens);
  const median = medianNorm(contributions, (author) => memberOf(state, author) !== undefined);
  const norm =
    median && run.aggregation.clipHistory ? Math.min(median, clipBound(median, state.norms)) : median;
  const recent: RecentBlock = {
    height,
    contributions: contributions.map(({ cid }) => cid),
    blobs: contributions.map(({ blob }) => blob),
    authors: contributions.map(({ author }) => author),
    bases: contributions.map(({ baseHeight }) => baseHeight),
  };
  const after: LedgerState = {
    ...state,
    members: state.members.map((member) => {
      const tokens = tokensOf.get(member.peer);
      return tokens === undefined
        ? member
        : { ...member, contributed: height, tokens: member.tokens + tokens };
    }),
    guests: countGuests(state, tokensOf, height),
    invitations: state.invitations.filter(({ expires }) => expires > height),
    norms: norm === undefined ? state.norms : [...state.norms, norm].slice(-normHistory),
    tokens: contributions.reduce((sum, { tokens }) => sum + tokens, state.tokens),
    recent: [...state.recent, recent].slice(-run.lateHeights),
    ...(run.scores && { standings: nextStandings(run, state, height, contributions) }),
    ...(run.evaluation && { evaluations: nextEvaluations(run, state, contributions) }),
    ...(run.aggregation.weights === 'text' && { texts: nextTexts(state, contributions) }),
    ...('restarts' in run.inner.schedule &&
      restartsSchedule(state, contributions) && { restartedAt: height }),
    ...(state.samples && { samples: nextSampleCounts(state, height, contributions) }),
    ...(run.trusted?.earlyStopping && { improving: nextImproving(state, height, contributions) }),
  };
  if (changes.length === 0) return after;
  const changed = changes.reduce((current, change) => applyChange(current, change, height), after);
  return openEpoch(run, { ...changed, epoch: state.epoch + 1 });
}

/**
 * The parts of a state in the order in which they are hashed, each a leaf, so that one can be shown without the others.
 */
const parts = [
  'epoch',
  'members',
  'voters',
  'guests',
  'convicted',
  'invitations',
  'norms',
  'tokens',
  'recent',
  'recoveries',
] as const satisfies readonly (keyof LedgerState)[];

export type StatePart = (typeof parts)[number];

/** They are hashed after them where there are such: a run without has the roots that it always had. */
export const laterParts = [
  'end',
  'standings',
  'evaluations',
  'texts',
  'improving',
  'samples',
  'restartedAt',
] as const satisfies readonly (keyof LedgerState)[];

/** How many leaves a state may have: it depends on how many later parts there are. */
export const stateLeafCounts: readonly number[] = Array.from(
  { length: laterParts.length + 1 },
  (_, later) => 1 + parts.length + later,
);
/** The place of a part's leaf. */
export const leafOf = (part: StatePart): number => parts.indexOf(part) + 1;

/** What is hashed into a state root: θ's name, then every part of the ledger state with its name. */
export const stateLeaves = (tensors: Cid, state: LedgerState): readonly Uint8Array[] => [
  fromString(tensors),
  ...parts.map((part) => encodeCbor([part, state[part]])),
  ...laterParts.flatMap((part) => (state[part] ? [encodeCbor([part, state[part]])] : [])),
];

/** Merkle root (RFC 6962) of θ's name and of the ledger state: what peers compare. */
export const stateRootOf = (tensors: Cid, state: LedgerState, hash: Hash): Uint8Array =>
  merkleRoot(stateLeaves(tensors, state), hash);
