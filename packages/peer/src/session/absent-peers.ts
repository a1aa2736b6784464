import type { PeerId, RunConfig } from '@murmuration/base';
import type { ReplicaView } from '@murmuration/protocol';
import type { Absence } from '@murmuration/training/internal';

interface Surroundings {
  readonly connected: readonly PeerId[];
  /** This peer, and the excluded ones. */
  readonly neverReplayed: readonly PeerId[];
  /** Of this peer's pool. The ledger counts none of their tokens. */
  readonly formerVolunteers: readonly {
    readonly peer: PeerId;
    readonly tokens: number;
    readonly round: number;
  }[];
}

/**
 * A peer is gone once a delta on its last round would have expired. A trusted run waits for connected peers, so there one
 * missed round suffices.
 */
export function absenceOf(
  { lateHeights, trusted, follows }: Pick<RunConfig, 'lateHeights' | 'trusted' | 'follows'>,
  { roster, head, tokens }: Pick<ReplicaView, 'roster' | 'head' | 'tokens'>,
  { connected, neverReplayed, formerVolunteers }: Surroundings,
): Absence {
  const { members = [], guests = [], convicted = [] } = roster ?? {};
  const barred = new Set([...neverReplayed, ...convicted, ...(follows?.excluded ?? [])]);
  const inLedger = [...members.map((each) => ({ ...each, seen: each.contributed })), ...guests].map(
    ({ peer, tokens, seen }) => ({
      peer,
      tokens,
      round: seen,
      isGone:
        seen < head.height - lateHeights ||
        (trusted !== undefined && seen < head.height && !connected.includes(peer)),
    }),
  );
  const volunteers = formerVolunteers.map((each) => ({ ...each, isGone: true }));
  return {
    peers: [...inLedger, ...volunteers].filter((each) => each.tokens > 0 && !barred.has(each.peer)),
    tokens: volunteers.reduce((sum, each) => sum + each.tokens, tokens),
  };
}
