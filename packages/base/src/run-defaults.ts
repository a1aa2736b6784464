import { minute, second } from './units.ts';

/**
 * What a founder gets without choosing. It is written into the run's settings, so another value here changes new runs
 * only; what a run leaves out is `deltaSettings`.
 */
export const runDefaults = {
  quorum: 'crash',
  rounds: 10_000,
  /** Small: local steps from random weights drift apart when there are many. */
  steps: 5,
  /** More than fit into a certification: a step on top of a delta on its way is worth more than none. */
  overlapSteps: 100,
  batch: 8,
  inner: {
    /** Second moments that peers bring together now and then must last that long. */
    optimizer: { kind: 'adamw', beta1: 0.95, beta2: 0.999, epsilon: 1e-8 },
    learningRate: 2e-3,
    weightDecay: 0.1,
    clipNorm: 1,
    schedule: { kind: 'cosine', floor: 0.1 },
    accumulate: 1,
    /** Warm-up: a tenth of the rounds, at most so many. */
    warmupShare: 0.1,
    warmupRoundsMax: 10,
  },
  /** 64 values of 4,096 on one bit: 233 times smaller than float32. */
  k: 64,
  /** A quarter of that: what a slow peer leaves out goes on in its error feedback. */
  kMin: 16,
  /** A larger `k` reduces the error far more than more bits do: nearly all of it is in the values that are not sent. */
  bits: 1,
  aggregation: 'mean',
  /** Of a run in which anybody may train along; liars can have no votes there, so members are invited. */
  strangers: {
    quorum: 'byzantine',
    aggregation: 'mean',
    before: ['copies', 'opposites'],
    liars: 0.25,
    weights: 'text',
    scores: 'weigh',
  },
  /** What one of R peers says alone counts 1/√R. */
  kappa: 1,
  outerStep: 1,
  /** Both from the benchmark `convergence`. */
  feedback: 0.97,
  ahead: 0.4,
  /** So rare that second moments are 2 % of what peers send with a million parameters. */
  momentsEvery: 64,
  /** More for large models, whose snapshots would exceed the write budget. */
  snapshotEvery: 64,
  graceMs: 10 * second,
  viewTimeoutMs: 20 * second,
  durationMaxMs: 1 * minute,
  /** Guests together weigh at most this share of the members' weight. */
  guestShare: 0.25,
  contributionsMax: 256,
  lateHeights: 4,
  /**
   * Of `crash` runs; in `byzantine` ones nobody is admitted or retired without a signature. 256 rounds are a minute
   * where they take a quarter of a second, and hours where they take a minute: who is there for so long is likely to
   * stay. `votersMax` bounds gossip: a peer's traffic in presences is quadratic in the voters.
   */
  membership: { votersMax: 64, earnedAfter: 256, silentAfter: 64, stallMs: 10 * minute },
} as const;
