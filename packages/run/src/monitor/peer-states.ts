/** What each peer does, as far as this one can know. No peer announces a pause: that of another one looks like `idle`. */
import { minute } from '@murmuration/base';
import type { MetPeer, PeerStatus } from '@murmuration/peer';

export type PeerState = 'training' | 'syncing' | 'paused' | 'idle' | 'offline';

/** Of the folder's peer, which runs. */
export function ownState(status: PeerStatus | undefined, isPaused: boolean): PeerState {
  if (status?.amendment && status.amendment.needs !== 'signatures') return 'idle';
  if (status?.volunteer && status.volunteer.state !== 'placed')
    return isPaused || status.rests ? 'paused' : 'idle';
  // Alone, it has nobody to catch up with.
  const phase = status?.waitsFor ? 'running' : status?.phase;
  if (!status || phase === 'starting' || phase === 'syncing' || phase === 'diverged') return 'syncing';
  if (status.secure?.training === false) return 'idle';
  if (phase !== 'running' || status.trains === false || status.trusted?.converged) return 'idle';
  if (isPaused || status.rests) return 'paused';
  const { withoutQuorum: alone, waitsFor } = status;
  return (alone ? alone.steps >= alone.stepsMax : waitsFor) ? 'idle' : 'training';
}

export interface OtherPeer {
  /** Whether its newest delta is as recent as its pace lets expect. */
  readonly contributes: boolean;
  /** When that was certified; absent if not in the latest rounds. */
  readonly contributedMs: number | undefined;
  readonly met: MetPeer | undefined;
}

export interface RunMoment {
  readonly nowMs: number;
  /** Whether the run has neither ended, converged nor lost its quorum. */
  readonly isLearning: boolean;
  /** Whether any peer is connected, and so may relay deltas of others. */
  readonly hasNeighbours: boolean;
  /** Since when. Without it, a peer that was never met counts as relayed while its deltas are recent. */
  readonly neighboursMs?: number | undefined;
  readonly roundMs: number;
}

/** A peer that connects has so long to download the model and make its first delta; then it is taken for an observer. */
const joiningMs = 10 * minute;
/** The last delta of a peer that leaves is certified within so many rounds. */
const lastDeltaRounds = 2;

export function otherState(
  { contributes, contributedMs = 0, met }: OtherPeer,
  { nowMs, isLearning, hasNeighbours, neighboursMs, roundMs }: RunMoment,
): PeerState {
  const isTraining = contributes && isLearning;
  if (!met?.isConnected) {
    const sinceMs = met?.sinceMs ?? neighboursMs;
    const isRelayed = sinceMs === undefined || contributedMs > sinceMs + lastDeltaRounds * roundMs;
    return isTraining && hasNeighbours && isRelayed ? 'training' : 'offline';
  }
  if (isTraining) return 'training';
  const isJoining = contributedMs < met.sinceMs && nowMs - met.sinceMs < joiningMs;
  return isLearning && isJoining ? 'syncing' : 'idle';
}
