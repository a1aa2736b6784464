import type { RunConfig } from '@murmuration/base';
import { lengthOf, type PeerLimits, type PeerStatus } from '@murmuration/peer';

/** What a run's rounds are like, as far as a folder's ledger tells. */
export interface RoundPace {
  /** How long a round takes; absent before this peer has contributed to two. */
  readonly seconds: number | undefined;
  /** Bytes of all deltas of a round, and of one. */
  readonly bytes: number;
  readonly deltaBytes: number;
}

/** What a limit brings with it, with the figures of the run where they are known. */
export type LimitCost =
  /** `sharePerDay`: how much of a day is left to train in. */
  | { readonly limit: 'hours'; readonly sharePerDay: number }
  /**
   * A member that contributes nothing for so many rounds votes no more until it has earned that anew.
   * `seconds`: how long that takes.
   */
  | { readonly limit: 'rest'; readonly rounds: number; readonly seconds: number | undefined }
  /** A run in which nobody else trains stands still while this peer rests. */
  | { readonly limit: 'alone' }
  /** A delta goes up the line once in `seconds`; a round takes `roundSeconds`. */
  | { readonly limit: 'up'; readonly seconds: number; readonly roundSeconds: number | undefined }
  /** So long the deltas of a round take to come. */
  | { readonly limit: 'down'; readonly seconds: number; readonly roundSeconds: number | undefined }
  /** Steps are made in so many parts, and perhaps compute some of it again; absent before the peer has trained. */
  | { readonly limit: 'memory'; readonly steps: PeerStatus['stepParts'] }
  /** The deltas of so many rounds stay for those who are behind, of `runRounds` that the run has until its end. */
  | { readonly limit: 'disk'; readonly rounds: number | undefined; readonly runRounds: number };

/** What these limits cost in a run whose rounds are like that. */
export function costsOf(
  limits: PeerLimits,
  { membership, rounds }: Pick<RunConfig, 'membership' | 'rounds'>,
  { seconds, bytes, deltaBytes }: RoundPace,
  status: Pick<PeerStatus, 'members' | 'votes' | 'rounds' | 'blobs' | 'stepParts'> | undefined,
  paused = false,
): LimitCost[] {
  const { hours, whenIdle, upBytesPerSecond: up, downBytesPerSecond: down } = limits;
  const costs: LimitCost[] = [];
  if (hours) costs.push({ limit: 'hours', sharePerDay: lengthOf(hours) / 24 });
  if (hours || whenIdle || paused) {
    const { silentAfter } = membership;
    if (status?.members === 1 && status.votes) costs.push({ limit: 'alone' });
    // Also for a peer that does not vote yet: it may when the rest begins.
    else if (silentAfter > 0)
      costs.push({ limit: 'rest', rounds: silentAfter, seconds: seconds && silentAfter * seconds });
  }
  if (up && deltaBytes > 0) costs.push({ limit: 'up', seconds: deltaBytes / up, roundSeconds: seconds });
  if (down && bytes > 0) costs.push({ limit: 'down', seconds: bytes / down, roundSeconds: seconds });
  if (limits.memoryBytesMax) costs.push({ limit: 'memory', steps: status?.stepParts });
  if (limits.diskBytesMax) {
    const room = status?.blobs.bytesMax;
    costs.push({
      limit: 'disk',
      rounds: room && bytes > 0 ? Math.floor(room / bytes) : undefined,
      runRounds: status?.rounds || rounds,
    });
  }
  return costs;
}
