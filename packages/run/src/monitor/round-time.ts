/** How long a round takes, and what follows from that for the end of the run. */

import type { RunConfig } from '@murmuration/base';
import type { RoundMetrics } from '@murmuration/peer';
import { lowerMedian } from '@murmuration/protocol';
import { stalledMinMs, stalledRounds } from './findings.ts';

/** When the run ends. */
export interface Estimate {
  /** The expected last round. */
  readonly rounds: number;
  readonly secondsLeft: number;
  /** With early stopping: the run does not end before, and each improvement of a validation loss moves it. */
  readonly isEarliest?: true;
}

/** Rounds that come faster were certified long before: the peer catches up. Older releases did not mark those. */
const roundMinMs = 20;

/**
 * The mean of the rounds that this peer saw from beginning to end: without the time in which it was down or caught up
 * (`untimed`), or in which the run stood still.
 */
export function roundSecondsOf(
  rounds: readonly Pick<RoundMetrics, 'round' | 'timeMs'>[],
  untimed: ReadonlySet<number>,
): number | undefined {
  const gaps = rounds
    .flatMap(({ round, timeMs }, index) => {
      const before = rounds[index - 1];
      return before?.round === round - 1 && !untimed.has(round) ? [timeMs - before.timeMs] : [];
    })
    .filter((gap) => gap >= roundMinMs);
  const gapMax = Math.max(stalledMinMs, stalledRounds * (lowerMedian(gaps) ?? 0));
  const usual = gaps.filter((gap) => gap <= gapMax);
  return usual.length > 0 ? usual.reduce((sum, gap) => sum + gap, 0) / usual.length / 1_000 : undefined;
}

export interface EstimateFacts {
  /** The newest round, and the last one. */
  readonly round: number;
  readonly rounds: number;
  readonly roundSeconds: number;
  /** Early stopping: this peer makes at least so many more inner steps. */
  readonly stepsLeftMin: number | undefined;
  /** Of a private peer's plan, which counts instead. */
  readonly roundsLeft?: number | undefined;
}

/** Unknown where the run stops early and only other peers still improve. */
export function estimateOf(
  run: Pick<RunConfig, 'trusted' | 'round'>,
  { round, rounds, roundSeconds, stepsLeftMin = 0, roundsLeft }: EstimateFacts,
): Estimate | undefined {
  const endingAt = (last: number): Estimate => ({ rounds: last, secondsLeft: (last - round) * roundSeconds });
  if (round >= rounds) return undefined;
  if (!run.trusted?.earlyStopping) return endingAt(rounds);
  const left = roundsLeft ?? Math.ceil(stepsLeftMin / run.round.steps);
  return left > 0 ? { ...endingAt(Math.min(rounds, round + left)), isEarliest: true } : undefined;
}
