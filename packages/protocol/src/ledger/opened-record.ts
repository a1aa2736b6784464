/** What an opening makes of the block that it goes on from. */

import type { PeerId, RunConfig } from '@murmuration/base';
import { recoveriesKept } from '../defaults.ts';
import { mayCertify, memberOf } from '../roster.ts';
import type { Rules } from '../rules.ts';
import { type LedgerState, openEpoch } from '../state.ts';
import {
  forgedOpening,
  type Opening,
  openingName,
  rekeyed,
  signaturesMissing,
  staleRekeyIn,
} from '../statements/opening.ts';
import type { BlockRecord } from './block-record.ts';
import { withMember } from './roster-change.ts';

/**
 * R414: Voters who could let the old epoch go on beside a founders' opening that only these peers have signed. In runs
 * with spares there must be none.
 */
export function rivalVoters(
  { spares, quorum }: Pick<RunConfig, 'spares' | 'quorum'>,
  voters: readonly PeerId[],
  signers: readonly PeerId[],
): readonly PeerId[] {
  const others = voters.filter((voter) => !signers.includes(voter));
  return spares && mayCertify(quorum, voters.length, others.length) ? others : [];
}

/** R153: Always-on peers may hold all seats, so an opening may list a founder that has none. */
export const mayRegainSeat = ({ trusted, founders }: RunConfig, peer: PeerId): boolean =>
  trusted?.alwaysOn === true && founders.includes(peer);

/** Why an opening does not go on from this final block, or `undefined` when it does. */
export function misplacedOpening(
  opening: Opening,
  fork: BlockRecord,
  { run }: Pick<Rules, 'run'>,
): string | undefined {
  const { next, state, block } = fork;
  if (opening.fork !== block.id || opening.height !== block.height)
    return `recovery statement at height ${opening.height}, expected one at ${block.height}`;
  if (opening.epoch !== next.epoch || opening.opened !== next.opened)
    return 'recovery statement for another membership epoch';
  const entitled = (peer: PeerId): boolean =>
    opening.authority === 'founders'
      ? memberOf(state, peer) !== undefined || (mayRegainSeat(run, peer) && !state.convicted.includes(peer))
      : state.voters.includes(peer);
  if (!opening.listed.every(entitled)) return 'recovery statement that lists a peer that may not vote';
  const signers = opening.signatures.map(({ peer }) => peer);
  if (opening.authority === 'founders' && rivalVoters(run, state.voters, signers).length > 0)
    return 'recovery statement whose non-signing voters could still form a quorum';
  return staleRekeyIn(opening, state);
}

/** Founders keep whom they list and make guests of the others; survivors only vote without them. */
export function stateAfterOpening(run: RunConfig, before: LedgerState, opening: Opening): LedgerState {
  const { authority, listed, height } = opening;
  const state = listed
    .filter((peer) => !memberOf(before, peer))
    .reduce((current, peer) => withMember(current, peer, height), before);
  const recovery = { opening: openingName(opening), height, authority };
  const members = rekeyed(state.members, opening);
  const opened: LedgerState = {
    ...state,
    members,
    epoch: state.epoch + 1,
    recoveries: [...state.recoveries, recovery].slice(-recoveriesKept),
  };
  if (authority === 'survivors') return { ...opened, voters: listed };
  const left = state.members.filter(({ peer }) => !listed.includes(peer));
  const guests = left.map(({ peer, tokens }) => ({ peer, rounds: 0, tokens, seen: height, vouched: false }));
  return openEpoch(run, {
    ...opened,
    members: members.filter(({ peer }) => listed.includes(peer)),
    guests: [...state.guests, ...guests],
  });
}

/** R402: The fork as the first block after it: the same block, another epoch. The opening was checked. */
export function openedRecord(rules: Pick<Rules, 'run'>, fork: BlockRecord, opening: Opening): BlockRecord {
  const state = stateAfterOpening(rules.run, fork.state, opening);
  return {
    ...fork,
    state,
    next: { epoch: state.epoch, opened: openingName(opening) },
    terminal: false,
    opening,
    fork: opening.authority === 'survivors' ? fork : undefined,
  };
}

/**
 * The block that an entry stands on: its parent, or the same block as the entry's opening makes it; why there is none.
 */
export const parentOf = (
  rules: Rules,
  parent: BlockRecord,
  { opening, header }: { readonly opening: Opening | undefined; readonly header: { readonly epoch: number } },
): BlockRecord | string =>
  opening && header.epoch !== parent.next.epoch ? reopened(rules, parent, opening) : parent;

/** The fork that an entry's opening makes of its parent, or why there is none. */
export function reopened(rules: Rules, fork: BlockRecord, opening: Opening): BlockRecord | string {
  const missing = signaturesMissing(opening, rules.run);
  return (
    misplacedOpening(opening, fork, rules) ??
    (missing > 0 ? `recovery statement that lacks ${missing} signatures` : forgedOpening(opening, rules)) ??
    openedRecord(rules, fork, opening)
  );
}
