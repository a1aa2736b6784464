/** A run with early stopping has no last round to decay to: its `rounds` are only a limit. */
import { runDefaults } from '@murmuration/base';
import type { InnerSettings } from '@murmuration/recipe/presets';
import type { RunSettings, TaskSettings } from './settings.ts';

type Schedule = InnerSettings['schedule'];

/** The end of a run with early stopping, which no run of friends comes near. */
export const roundsMax = 1_000_000;

/** Of a run with a last round. */
export function scheduleOf({
  schedule: kind,
  rounds,
  decayRounds,
  decayShare = 1 / 5,
}: Pick<RunSettings, 'schedule' | 'rounds' | 'decayRounds'> & Pick<TaskSettings, 'decayShare'>): Schedule {
  const { floor } = runDefaults.inner.schedule;
  if (kind === 'wsd')
    return { kind, floor, decayRounds: decayRounds ?? Math.max(1, Math.round(decayShare * rounds)) };
  return kind === 'cosine' ? { kind, floor } : { kind };
}

/** With early stopping, any decay is the recipe's. */
export const openScheduleOf = ({ schedule, openEnded }: TaskSettings): Schedule =>
  schedule === 'constant' || !openEnded ? { kind: 'constant' } : openEnded;

export const needsLastRound = (kind: string, instead: string): string =>
  `--schedule ${kind} needs a last round, and this run stops early, so its schedule is ${instead}. Add --rounds.`;
