/** By which keys this peer and others vote, and whose votes count. */

import type { PeerId } from '@murmuration/base';
import { keyOf, renewalsMax } from '../../roster.ts';
import type { LedgerState } from '../../state.ts';
import type { RekeyRequest } from '../../statements/request.ts';
import type { VoteKey } from '../interface.ts';
import { hasDiverged, type Machine, tipOf, votersOf } from '../machine.ts';

/** The key that this peer signs votes with; the ledger may know an older one. */
export const ownVoteKey = ({ components, init }: Machine): VoteKey =>
  components.voteKey ?? { key: init.self, sign: components.sign };

/**
 * R331: Whether this peer may sign votes and proposals now: a voter of the epoch, that remembers what its key has
 * signed and has listened.
 */
export const mayVote = (machine: Machine): boolean =>
  machine.started &&
  (machine.provisional !== undefined || tipOf(machine).fork === undefined) &&
  !hasDiverged(machine) &&
  !machine.peers.conflicted &&
  !machine.votes.forgotten &&
  machine.votes.signsFrom !== undefined &&
  machine.now >= machine.votes.signsFrom &&
  machine.init.role !== 'observer' &&
  votersOf(machine).includes(machine.init.self) &&
  (keyOf(tipOf(machine).state, machine.init.self) === ownVoteKey(machine).key || mayVoteByNewKey(machine));

/**
 * Whether votes by a key that the ledger does not know yet count: in small epochs, where they break no quorum. Who
 * votes alone first learns from those who follow what it may have forgotten.
 */
function mayVoteByNewKey(machine: Machine): boolean {
  const { length } = votersOf(machine);
  if (renewalsMax(machine.rules.run.quorum, length) === 0) return false;
  const { height } = tipOf(machine).block;
  const isAhead = [...machine.peers.standings.values()].some(
    ({ final, retryAt }) => final > height && retryAt <= machine.now,
  );
  return length > 1 || (machine.peers.heard && !isAhead);
}

/** R330: The renewal of another peer's vote key that waits for a block, as far as it was heard of. */
export function renewalOf(machine: Machine, peer: PeerId): RekeyRequest | undefined {
  const change = machine.work.changes.get(`rekey/${peer}`)?.change;
  return change?.kind === 'rekey' ? change.request : undefined;
}

/** The key that a member votes by, as far as it is known. */
const keyNow = (machine: Machine, peer: PeerId): PeerId | undefined =>
  peer === machine.init.self
    ? ownVoteKey(machine).key
    : (renewalOf(machine, peer)?.key ?? keyOf(tipOf(machine).state, peer));

type Electorate = Pick<LedgerState, 'members' | 'voters'>;

/** Those of `peers` that do not fit into one certificate, which takes only a few keys that the ledger does not know yet. */
export const uncountedVoters = (
  machine: Machine,
  peers: readonly PeerId[],
  electorate: Electorate = tipOf(machine).state,
): readonly PeerId[] =>
  peers
    .filter((peer) => keyNow(machine, peer) !== keyOf(electorate, peer))
    .slice(renewalsMax(machine.rules.run.quorum, electorate.voters.length));

/** How many of these voters can be in one certificate. */
export const countVotes = (machine: Machine, peers: readonly PeerId[], electorate?: Electorate): number =>
  peers.length - uncountedVoters(machine, peers, electorate).length;
