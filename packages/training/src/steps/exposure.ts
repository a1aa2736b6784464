/**
 * The learning rate of a peer that must not memorize. Its exposure is its epochs, each weighted by the schedule's share
 * of the peak learning rate. A small peer beside large ones makes many epochs. If it stopped, the model would forget what it
 * taught, so it trains in every round at a lower rate.
 */
import type { RunConfig } from '@murmuration/base';
import { learningRateAt } from '@murmuration/delta';
import { dilution, scaledPeersMax } from '../defaults.ts';

export interface Exposed {
  readonly run: Pick<RunConfig, 'inner' | 'rounds' | 'round' | 'follows' | 'trusted'>;
  readonly epochSteps: number;
  /** The peer's own schedule: a line from a share of the peak down to 0 over so many of its steps, or until the run ends. */
  readonly rewarm?: { readonly share: number; readonly steps: number };
}

/** The run's schedule follows the founder's data, and is too low for a peer that comes late or has more. */
function rateAt({ run, rewarm }: Exposed, steps: number, round: number): number {
  const scheduled = learningRateAt(run, round);
  if (!rewarm || round < run.inner.warmupRounds) return scheduled;
  const end = Math.max(1, Math.min(rewarm.steps, steps + (run.rounds - round) * run.round.steps));
  return Math.max(scheduled, rewarm.share * (1 - steps / end) * run.inner.learningRate);
}

/** The schedule is averaged over so many of its rounds. */
const points = 16;

/** Of so many steps that end with a round. */
export function exposureOf(peer: Exposed, steps: number, round: number): number {
  const { run, epochSteps } = peer;
  const rounds = Math.min(round, steps / run.round.steps);
  const rates = Array.from({ length: points }, (_, at) => (at + 0.5) / points).map((back) =>
    rateAt(peer, steps * (1 - back), Math.floor(round - rounds * back)),
  );
  const mean = rates.reduce((sum, rate) => sum + rate) / points;
  return (steps / epochSteps) * (mean / run.inner.learningRate);
}

/** The gradient of more peers has less noise, and so bears a higher learning rate. */
export const peerFactorOf = (contributors: number, peerScaling = 0): number =>
  Math.min(contributors, scaledPeersMax) ** peerScaling;

/** The round until which a peer expects to train. A volunteer may leave at any time. */
function horizonOf({ trusted, inner: { schedule }, rounds }: Exposed['run']): number {
  if (!trusted) return 0;
  return trusted.earlyStopping ? ('floorRound' in schedule && schedule.floorRound) || 0 : rounds;
}

/**
 * The share of the run's rate after so many steps. It spreads `exposureMax` over the expected rounds, and at most as much
 * again over all later ones. Aggregation shortens its deltas, so among several `contributors` the bound is higher, as far as
 * `peerScaling` does not make up for that. `exposureCeiling` can only lower the bound, and is the same for any number of them.
 */
export function rateShareOf(
  peer: Exposed & {
    readonly exposureMax: number;
    readonly exposureCeiling?: number;
    readonly peerScaling?: number;
  },
  steps: number,
  round: number,
  contributors = 1,
): number {
  const diluted = Math.min(contributors, dilution.contributorsMax) ** dilution.power;
  const owners = (peer.exposureMax * diluted) / peerFactorOf(contributors, peer.peerScaling);
  const bound = Math.min(owners, peer.exposureCeiling || owners);
  const horizon = horizonOf(peer.run);
  const stepsByThen = Math.max(0, steps + (horizon - round) * peer.run.round.steps);
  const planned = Math.max(bound, exposureOf(peer, stepsByThen, horizon));
  const overrun = Math.max(1, exposureOf(peer, steps, round) / planned);
  const scheduled = learningRateAt(peer.run, round);
  const rewarmed = scheduled > 0 ? rateAt(peer, steps, round) / scheduled : 1;
  return peer.exposureMax ? (rewarmed * bound) / planned / overrun ** 2 : rewarmed;
}
