/** How the common model did, round by round, as a peer's folder remembers it. */

import { presets } from '@murmuration/recipe';
import type { Store } from '@murmuration/store';
import type { MetricsReport } from './session/measured-metrics.ts';

/** A round's loss on held-out samples; in nats per byte for text, like the training loss. */
export interface MeasuredRound {
  readonly round: number;
  readonly loss: number;
}

/** The newest round that was measured, and the best one so far. */
export interface HeldOutStatus extends MeasuredRound, MetricsReport {
  readonly best: MeasuredRound;
}

/** Names of the metrics: the loss, and what tells the samples apart that it was measured on. */
const namesOf = (set: string | undefined): { readonly loss: string; readonly sample: string } =>
  set === undefined
    ? { loss: 'held-out', sample: 'held-out-sample' }
    : { loss: `set:${set}`, sample: `set-sample:${set}` };

/** Losses by round, all on the same samples as the latest evaluation. */
export interface MeasuredCurve {
  /** A fingerprint of the samples; 0 if nothing was evaluated. */
  readonly sample: number;
  /** In their order. Round 0 is the model that the run began with. */
  readonly rounds: readonly MeasuredRound[];
}

/**
 * Returns the loss curve for rounds `from` to `to`, on the evaluation set at the path `set` or else on the validation
 * split.
 */
export function measuredCurve(
  store: Pick<Store, 'metrics'>,
  set?: string,
  from = 0,
  to?: number,
): MeasuredCurve {
  const names = namesOf(set);
  const samples = new Map(store.metrics(names.sample, from, to).map(({ height, value }) => [height, value]));
  const rounds = store.metrics(names.loss, from, to);
  const sample = samples.get(rounds.at(-1)?.height ?? 0) ?? 0;
  return {
    sample,
    rounds: rounds
      .filter(({ height }) => samples.get(height) === sample)
      .map(({ height, value }) => ({ round: height, loss: value })),
  };
}

/**
 * Returns the validation losses from round `from` on that used the same samples as the latest one, oldest first. Round
 * 0 is excluded, so it is never the best round.
 */
export const measuredRounds = (store: Pick<Store, 'metrics'>, from = 0): readonly MeasuredRound[] =>
  measuredCurve(store, undefined, Math.max(1, from)).rounds;

/** Names the samples that round 0 was measured on, if it was. */
export const startSample = (store: Pick<Store, 'metrics'>, set: string | undefined): number | undefined =>
  store.metrics(namesOf(set).sample, 0, 0)[0]?.value;

export function putMeasured(
  store: Pick<Store, 'putMetric' | 'atomically'>,
  { round, loss, sample, set }: MeasuredRound & { readonly sample: number; readonly set: string | undefined },
): void {
  const timeMs = Date.now();
  const names = namesOf(set);
  store.atomically(() => {
    store.putMetric({ height: round, name: names.loss, value: loss, timeMs });
    store.putMetric({ height: round, name: names.sample, value: sample, timeMs });
  });
}

/** Returns the round with the lowest loss; the earliest on a tie. */
export const bestOf = (rounds: readonly MeasuredRound[]): MeasuredRound | undefined =>
  rounds.reduce<MeasuredRound | undefined>(
    (best, round) => (best === undefined || round.loss < best.loss ? round : best),
    undefined,
  );

/** The best round, if it is better than the last by what early stopping counts as an improvement. */
export function betterThanLast(rounds: readonly MeasuredRound[]): MeasuredRound | undefined {
  const [first, last, best] = [rounds[0], rounds.at(-1), bestOf(rounds)];
  return first &&
    last &&
    best &&
    last.loss - best.loss >= presets['early-stopping'].stopping.improvement * first.loss
    ? best
    : undefined;
}
