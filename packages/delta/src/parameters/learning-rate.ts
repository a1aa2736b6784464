import type { RunConfig } from '@murmuration/base';

type Schedule = RunConfig['inner']['schedule'];

/** The share of the peak at a round after the warm-up. */
function shareAt(schedule: Schedule, round: number, warmupRounds: number, rounds: number): number {
  const progress = (start: number, end = rounds): number =>
    Math.max(0, Math.min(1, (round - start) / Math.max(1, end - start)));
  switch (schedule.kind) {
    case 'constant':
      return 1;
    case 'cosine':
      return (
        schedule.floor +
        // biome-ignore lint/plugin: enters only this peer's own delta
        (1 - schedule.floor) * 0.5 * (1 + Math.cos(Math.PI * progress(warmupRounds, schedule.floorRound)))
      );
    case 'wsd':
      return 1 - (1 - schedule.floor) * progress(rounds - schedule.decayRounds);
    default:
      return schedule satisfies never;
  }
}

/**
 * The rate of a round's inner steps: a line up to the peak over `warmupRounds`, then what the run's schedule says:
 * the peak, half a cosine down to the floor at `floorRound` or the run's last round, or the peak and a line down over the last
 * `decayRounds`. A roll-back repeats the warm-up.
 * It feeds local work only, so its last bit may differ between machines.
 */
export function learningRateAt(run: Pick<RunConfig, 'inner' | 'rounds' | 'follows'>, round: number): number {
  const { learningRate, schedule, warmupRounds } = run.inner;
  // A schedule that restarts counts its rounds from the amendment.
  const { skipped = 0, height = 0, back } = (!('restarts' in schedule) && run.follows) || {};
  const warmed = Math.max(0, round - (back === undefined ? skipped : height));
  const rate =
    round - skipped < warmupRounds
      ? learningRate
      : learningRate * shareAt(schedule, round - skipped, warmupRounds, run.rounds - skipped);
  return warmed < warmupRounds ? (rate * (warmed + 1)) / (warmupRounds + 1) : rate;
}
