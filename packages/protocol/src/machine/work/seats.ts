/** Who votes in a trusted run. Guests count as much as members there, so seats only serve to keep a quorum online. */
import type { PeerId, RunConfig } from '@murmuration/base';
import type { Contribution } from '../../block.ts';
import { trustedMembersMax } from '../../defaults.ts';
import { hasConverged, nextImproving } from '../../ledger/convergence.ts';
import type { Change } from '../../ledger/roster-change.ts';
import { type LedgerState, memberPeers } from '../../state.ts';

/** The block that is being proposed. */
interface NextBlock {
  readonly height: number;
  readonly contributions: readonly Contribution[];
  /** Members that have been silent for too long, and guests that have earned a seat. */
  readonly silent: readonly PeerId[];
  readonly earned: readonly PeerId[];
  /** Those that are online (R145). They count as authors of the block. */
  readonly coordinators: readonly PeerId[];
  /** Those that are online (R150), members first. */
  readonly alwaysOn: readonly PeerId[];
  /** Members whose `leave` the block carries. */
  readonly leaving: readonly PeerId[];
  /** Members and guests that the proposer is connected to, and itself. */
  readonly connected: readonly PeerId[];
}

const firstThose = (peers: readonly PeerId[], isFirst: (peer: PeerId) => boolean): readonly PeerId[] =>
  peers.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));

const seatsFor = (candidates: number): number =>
  Math.min(candidates - 1 + (candidates % 2), trustedMembersMax);

/**
 * R143: An odd number of members, since an even one survives no more failures. A run that converges
 * keeps one: people switch their laptops off then, and a latecomer needs a quorum. Only a founder that is there gets the
 * only seat, so that nobody else's laptop becomes indispensable.
 */
function trainersSeats(run: RunConfig, state: LedgerState, block: NextBlock): readonly PeerId[] {
  const { height, contributions, silent, coordinators } = block;
  const members = memberPeers(state);
  const earned = [...new Set([...coordinators, ...block.earned])].filter((peer) => !members.includes(peer));
  const staying = members.filter((peer) => !silent.includes(peer) || coordinators.includes(peer));
  const candidates = firstThose([...staying, ...earned], (peer) => run.founders.includes(peer));
  const converges =
    state.improving && hasConverged({ ...state, improving: nextImproving(state, height, contributions) });
  const size = converges ? 1 : seatsFor(candidates.length);
  const isAuthor = (peer: PeerId): boolean =>
    coordinators.includes(peer) || contributions.some(({ author }) => author === peer);
  const seats = (size < staying.length ? firstThose(candidates, isAuthor) : candidates).slice(0, size);
  return size === 1 && !seats.some((peer) => run.founders.includes(peer) && isAuthor(peer)) ? members : seats;
}

/**
 * R151: The always-on peers are a quorum by themselves. An even number gets one more peer, with which the run survives one
 * more failure. R152: Without any, the last member's heir is such a peer.
 */
function seatsOf(run: RunConfig, state: LedgerState, block: NextBlock): readonly PeerId[] {
  const { leaving, connected, contributions } = block;
  if (block.alwaysOn.length === 0 && leaving.length === 0) return trainersSeats(run, state, block);
  const stays = (peer: PeerId): boolean => !leaving.includes(peer);
  const members = memberPeers(state).filter(stays);
  const alwaysOn = block.alwaysOn.filter(stays);
  if (alwaysOn.length === 0 && members.length > 0) return members;
  const online = firstThose([...contributions.map(({ author }) => author), ...connected], (peer) =>
    run.founders.includes(peer),
  ).filter(stays);
  const candidates = [
    ...new Set([...alwaysOn, ...firstThose(online, (peer) => members.includes(peer)), ...members]),
  ];
  return candidates.slice(0, seatsFor(Math.min(alwaysOn.length + 1, candidates.length)));
}

/** R155: As in R151 and R143, but only peers that stay get a seat. */
export function heirsSeats(
  run: RunConfig,
  state: LedgerState,
  heirs: readonly PeerId[],
  alwaysOn: readonly PeerId[],
): readonly PeerId[] {
  const known = firstThose(heirs, (peer) => state.guests.some((guest) => guest.peer === peer));
  const founders = firstThose(known, (peer) => run.founders.includes(peer));
  const members = firstThose(founders, (peer) => memberPeers(state).includes(peer));
  const servers = heirs.filter((peer) => alwaysOn.includes(peer));
  const wanted = servers.length > 0 || hasConverged(state) ? servers.length + 1 : heirs.length;
  return [...new Set([...servers, ...members])].slice(0, seatsFor(Math.min(wanted, heirs.length)));
}

/** The changes beside the block's `leave` requests. */
export const seatChanges = (run: RunConfig, state: LedgerState, block: NextBlock): readonly Change[] =>
  changesTo(seatsOf(run, state, block), state, block.leaving);

export function changesTo(
  seats: readonly PeerId[],
  state: LedgerState,
  leaving: readonly PeerId[] = [],
): readonly Change[] {
  const members = memberPeers(state);
  const changesOf = (kind: 'silent' | 'earned', peers: readonly PeerId[]): readonly Change[] =>
    peers.map((peer) => ({ kind, peer, value: peer }));
  return [
    ...changesOf(
      'silent',
      members.filter((peer) => !seats.includes(peer) && !leaving.includes(peer)),
    ),
    ...changesOf(
      'earned',
      seats.filter((peer) => !members.includes(peer)),
    ),
  ];
}
