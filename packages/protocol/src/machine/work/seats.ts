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
}

const firstThose = (peers: readonly PeerId[], isFirst: (peer: PeerId) => boolean): readonly PeerId[] =>
  peers.toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));

/**
 * R143: The changes that leave an odd number of members, since an even one survives no more failures. A run that converges
 * keeps one: people switch their laptops off then, and a latecomer needs a quorum. Only a founder that is there gets the
 * only seat, so that nobody else's laptop becomes indispensable.
 */
export function seatChanges(run: RunConfig, state: LedgerState, block: NextBlock): readonly Change[] {
  const { height, contributions, silent, coordinators } = block;
  const members = memberPeers(state);
  const earned = [...new Set([...coordinators, ...block.earned])].filter((peer) => !members.includes(peer));
  const staying = members.filter((peer) => !silent.includes(peer) || coordinators.includes(peer));
  const candidates = firstThose([...staying, ...earned], (peer) => run.founders.includes(peer));
  const converges =
    state.improving && hasConverged({ ...state, improving: nextImproving(state, height, contributions) });
  const odd = candidates.length - 1 + (candidates.length % 2);
  const size = converges ? 1 : Math.min(odd, trustedMembersMax);
  const isAuthor = (peer: PeerId): boolean =>
    coordinators.includes(peer) || contributions.some(({ author }) => author === peer);
  const seats = (size < staying.length ? firstThose(candidates, isAuthor) : candidates).slice(0, size);
  if (size === 1 && !seats.some((peer) => run.founders.includes(peer) && isAuthor(peer))) return [];
  const changesOf = (kind: 'silent' | 'earned', peers: readonly PeerId[]): readonly Change[] =>
    peers.map((peer) => ({ kind, peer, value: peer }));
  return [
    ...changesOf(
      'silent',
      members.filter((peer) => !seats.includes(peer)),
    ),
    ...changesOf(
      'earned',
      earned.filter((peer) => seats.includes(peer)),
    ),
  ];
}
