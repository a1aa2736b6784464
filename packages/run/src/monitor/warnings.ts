/** What keeps the model from learning, though rounds are certified. */

import type { PeerId } from '@murmuration/base';
import { bestOf, type MeasuredRound } from '@murmuration/peer';
import { lowerMedian } from '@murmuration/protocol';
import { type CertifiedDelta, roundsPerDelta } from './participants.ts';
import type { PeerState } from './peer-states.ts';

/** `slow`: it makes few deltas; `late`: most of them expire before a round takes them; `distrusted`: clipping or scores. */
type LowWeightCause = 'guest' | 'slow' | 'late' | 'distrusted';

/** A training-quality problem, such as forgetting or a rising validation loss. */
export type Warning =
  /** Of a fine-tuned model: `share` is what it has kept, or its recall. */
  | { readonly kind: 'damaged' | 'low-recall'; readonly share: number }
  /** A text classifier's accuracy on this peer's rows is `share`, and that of a bag of words is `baseline`. */
  | { readonly kind: 'below-baseline'; readonly share: number; readonly baseline: number }
  /** A peer that trains has less than half of an even share. */
  | {
      readonly kind: 'low-weight';
      readonly peer: PeerId;
      readonly weight: number;
      readonly cause: LowWeightCause;
    }
  /** A peer with most of the run's samples does not contribute, so the model hardly changes. */
  | { readonly kind: 'large-peer-absent'; readonly peer: PeerId }
  /** So many of this peer's conversations are truncated or skipped. */
  | {
      readonly kind: 'long-conversations';
      readonly count: number;
      readonly of: number;
      readonly context: number;
    }
  /** This peer's validation loss. */
  | { readonly kind: 'loss-rising'; readonly best: MeasuredRound; readonly latest: MeasuredRound };

/** Of an even share; and what a cause leaves of a weight at most. */
const lowShare = 0.5;
/** Fewer deltas, or measurements, show no trend. */
const trendMin = 3;

/** The factor that takes most, if it takes enough and lasts: who has just joined or returned weighs little without one. */
function causeOf(deltas: readonly CertifiedDelta[]): LowWeightCause | undefined {
  const newest = deltas.at(-1);
  if (!newest || deltas.length < trendMin) return undefined;
  const made = deltas
    .slice(1)
    .map(({ sequence }, index) => sequence - (deltas[index] as CertifiedDelta).sequence);
  const usual = (values: readonly number[]): number => lowerMedian(values) ?? 1;
  const factors: readonly (readonly [LowWeightCause, number])[] = [
    ['guest', Math.max(newest.guestFactor, usual(deltas.map(({ guestFactor }) => guestFactor)))],
    ['distrusted', usual(deltas.map(({ trustFactor }) => trustFactor))],
    [usual(made) > 1 ? 'late' : 'slow', 1 / roundsPerDelta(deltas)],
  ];
  const [cause, factor] = factors.reduce((least, next) => (next[1] < least[1] ? next : least));
  return factor <= lowShare ? cause : undefined;
}

export function lowWeights(
  peers: readonly { readonly peer: PeerId; readonly weight: number; readonly state: PeerState }[],
  deltasOf: (peer: PeerId) => readonly CertifiedDelta[],
): readonly Warning[] {
  const training = peers.filter(({ state }) => state === 'training');
  const even = training.reduce((sum, { weight }) => sum + weight, 0) / training.length;
  return training.flatMap(({ peer, weight }) => {
    const cause = weight < lowShare * even && causeOf(deltasOf(peer));
    return cause ? [{ kind: 'low-weight', peer, weight, cause } as const] : [];
  });
}

export const absentLargePeer = ([newest]: readonly CertifiedDelta[]): readonly Warning[] =>
  newest?.absentee ? [{ kind: 'large-peer-absent', peer: newest.absentee }] : [];

/** A rise is more than this share of the best loss, and of the first one: near zero a share of the best is noise. */
const riseMin = { ofBest: 0.05, ofFirst: 0.02 } as const;

/**
 * Whether the latest measurements are all clearly above the best one, and do not recover. Early stopping ends a run
 * by such a rise: there it is a problem only once the model is worse than at first.
 */
export function risingLoss(measured: readonly MeasuredRound[], stopsEarly: boolean): readonly Warning[] {
  const last = measured.slice(-trendMin);
  const [first, best, earlier, latest] = [measured[0], bestOf(measured), last[0], last.at(-1)];
  if (!first || !best || !earlier || !latest) return [];
  const rise = Math.max(riseMin.ofBest * best.loss, riseMin.ofFirst * first.loss);
  const limit = (stopsEarly ? first.loss : best.loss) + rise;
  const isRecovering = latest.loss < earlier.loss - rise;
  return last.every(({ loss }) => loss > limit) && !isRecovering
    ? [{ kind: 'loss-rising', best, latest }]
    : [];
}
