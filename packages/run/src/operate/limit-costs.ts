import type { RunConfig } from '@murmuration/base';
import { lengthOf, type PeerLimits, type PeerStatus } from '@murmuration/peer';

/** The duration and delta sizes of a round, estimated from the stored ledger. */
export interface RoundPace {
  /** How long a round takes; absent before this peer has contributed to two. */
  readonly seconds: number | undefined;
  /** Bytes of all deltas of a round, and of one. */
  readonly bytes: number;
  readonly deltaBytes: number;
}

/** The effect of a resource limit on training, with the run's figures if known. */
export type LimitCost =
  /** `sharePerDay`: how much of a day is left to train in. */
  | { readonly limit: 'hours'; readonly sharePerDay: number }
  /**
   * A member that does not contribute for `rounds` rounds (`seconds` in time) loses its vote until it earns it again.
   */
  | { readonly limit: 'rest'; readonly rounds: number; readonly seconds: number | undefined }
  /** No other peer trains, so the run stalls while this one is paused. */
  | { readonly limit: 'alone' }
  /** Uploading one delta takes `seconds`; a round takes `roundSeconds`. */
  | { readonly limit: 'up'; readonly seconds: number; readonly roundSeconds: number | undefined }
  /** Downloading a round's deltas takes `seconds`. */
  | { readonly limit: 'down'; readonly seconds: number; readonly roundSeconds: number | undefined }
  /** How steps are split, possibly with recomputation, to fit in memory; absent before the peer has trained. */
  | { readonly limit: 'memory'; readonly steps: PeerStatus['stepParts'] }
  /** The deltas of `rounds` of the run's `runRounds` rounds are kept for lagging peers. */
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
