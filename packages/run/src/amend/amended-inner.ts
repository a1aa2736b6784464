/** The optimizer's settings that the planner derived from others, and that must follow them in an amendment. */
import { type RunConfig, skippedRoundsOf } from '@murmuration/base';
import { needsLastRound, roundsMax, scheduleOf } from '../create/schedule.ts';
import type { RunSettings } from '../create/settings.ts';

type Inner = RunConfig['inner'];
type Wish = Partial<RunSettings>;

/** The newest round, and the samples of all peers. */
export interface RunProgress {
  readonly height?: number;
  readonly samples?: number | undefined;
}

const kindIn = ({ schedule, decayRounds }: Wish): Wish['schedule'] =>
  schedule ?? (decayRounds ? 'wsd' : undefined);

function scheduleAfter(run: RunConfig, wish: Wish, height: number): Inner['schedule'] {
  const { schedule } = run.inner;
  const kind = kindIn(wish) ?? schedule.kind;
  const skipped = skippedRoundsOf(run);
  const hasEnd = wish.rounds || !run.trusted?.earlyStopping || run.rounds < roundsMax;
  const isNew = kind !== schedule.kind || (kindIn(wish) === 'wsd' && (wish.decayRounds ?? wish.rounds));
  if (isNew && (hasEnd || kind === 'constant'))
    return scheduleOf({ ...wish, schedule: kind, rounds: run.rounds - skipped });
  if (schedule.kind !== 'cosine') return schedule;
  const { floorRound, restarts, ...toEnd } = schedule;
  // A schedule that restarts counts from the amendment, and needs the counts of samples.
  if (restarts && run.aggregation.weights === 'samples')
    return wish.rounds ? { ...schedule, floorRound: Math.max(1, wish.rounds - height - 1) } : schedule;
  if (wish.rounds || !floorRound) return toEnd;
  return { ...toEnd, floorRound: floorRound + (restarts ? height - skipped : 0) };
}

/** `run` has the wish's stored settings already. */
export function innerOf(run: RunConfig, wish: Wish, { height = 0, samples }: RunProgress): Inner {
  const inner = { ...run.inner, schedule: scheduleAfter(run, wish, height) };
  const { decaySamples, ...unscaled } = inner;
  if (!decaySamples || run.aggregation.weights === 'samples') return inner;
  const current = inner.weightDecay * Math.sqrt(decaySamples / (samples || decaySamples));
  return { ...unscaled, weightDecay: wish.weightDecay ?? Number(current.toPrecision(3)) };
}

/** What of a wish the amended settings lack. */
export function unmetWish({ inner: { schedule } }: RunConfig, wish: Wish): string | undefined {
  const kind = kindIn(wish) ?? schedule.kind;
  if (kind !== schedule.kind) return needsLastRound(kind, `still ${schedule.kind}`);
  const isIgnored =
    wish.decayRounds && (schedule.kind !== 'wsd' || schedule.decayRounds !== wish.decayRounds);
  return isIgnored ? 'ignoring --decay-rounds, which needs --schedule wsd and a last round.' : undefined;
}
