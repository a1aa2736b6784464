/** What a peer may take of its machine, what that costs, and how people type it. */
import type { LimitCost, LimitsReport } from '@murmuration/run';
import { clock, isLate } from '../../src/limit-display.ts';
import type { Words } from '../words.ts';

export type Limits = LimitsReport['limits'];

/** As `murmur limits` reads them; an empty text is no limit. */
export interface TypedLimits {
  readonly memory: string;
  readonly disk: string;
  readonly up: string;
  readonly down: string;
  readonly hours: string;
  readonly whenIdle: boolean;
  readonly onBattery: boolean;
}

const sizes = ['k', 'M', 'G', 'T'] as const;

function typedBytes(bytes: number | undefined, ending = 'B'): string {
  if (!bytes) return '';
  const power = Math.min(sizes.length, Math.max(1, Math.floor(Math.log10(bytes) / 3)));
  return `${Number((bytes / 1_000 ** power).toPrecision(12))}${sizes[power - 1]}${ending}`;
}

/** What a form begins with. */
export const typedOf = (limits: Limits): TypedLimits => ({
  memory: typedBytes(limits.memoryBytesMax),
  disk: typedBytes(limits.diskBytesMax),
  up: typedBytes(limits.upBytesPerSecond, 'B/s'),
  down: typedBytes(limits.downBytesPerSecond, 'B/s'),
  hours: limits.hours ? `${clock(limits.hours.from)}-${clock(limits.hours.to)}` : '',
  whenIdle: limits.whenIdle ?? false,
  onBattery: limits.onBattery ?? false,
});

/** What somebody has changed. */
export const changedIn = (typed: TypedLimits, before: TypedLimits): Partial<TypedLimits> =>
  Object.fromEntries(
    Object.entries(typed).filter(([name, value]) => value !== before[name as keyof TypedLimits]),
  );

const options = { whenIdle: 'when-idle', onBattery: 'on-battery' } as const;

/** The words of `murmur limits` that do the same. */
export const optionsOf = (changed: Partial<TypedLimits>): readonly string[] =>
  Object.entries(changed).flatMap(([name, value]) =>
    typeof value === 'boolean'
      ? [`--${value ? '' : 'no-'}${options[name as keyof typeof options]}`]
      : [`--${name}`, value.trim() || 'none'],
  );

/** Each limit by its name, also those that nobody has set. */
export function limitsInWords(
  limits: Limits,
  { texts, say, bytes }: Words,
): readonly (readonly [string, string])[] {
  const { names, none, rate, times, idle, beside, battery, rests } = texts.limits;
  const amount = (value: number | undefined): string => (value ? bytes(value) : none);
  const perSecond = (value: number | undefined): string =>
    value ? say(rate, { bytes: bytes(value) }) : none;
  const { hours } = limits;
  return [
    [names.memory, amount(limits.memoryBytesMax)],
    [names.disk, amount(limits.diskBytesMax)],
    [names.up, perSecond(limits.upBytesPerSecond)],
    [names.down, perSecond(limits.downBytesPerSecond)],
    [names.hours, hours ? say(times, { from: clock(hours.from), to: clock(hours.to) }) : none],
    [names.whenIdle, limits.whenIdle ? idle : beside],
    [names.onBattery, limits.onBattery ? battery : rests],
  ];
}

/** What a limit costs, in one sentence. */
export function costInWords(cost: LimitCost, { texts, say, share, duration }: Words): string {
  const { costs } = texts.limits;
  switch (cost.limit) {
    case 'hours':
      return say(costs.hours, { share: share(cost.sharePerDay) });
    case 'rest':
      return cost.seconds === undefined
        ? say(costs.rest, { rounds: cost.rounds })
        : say(costs.restOf, { rounds: cost.rounds, time: duration(cost.seconds) });
    case 'alone':
      return costs.alone;
    case 'up':
    case 'down':
      return [
        say(costs[cost.limit], { time: duration(cost.seconds) }),
        ...(cost.roundSeconds === undefined ? [] : [say(costs.round, { time: duration(cost.roundSeconds) })]),
        ...(isLate(cost) ? [costs[`${cost.limit}Late`]] : []),
      ].join(' ');
    case 'memory':
      if (!cost.steps) return costs.memory;
      if (cost.steps.parts > 1) return say(costs.memoryParts, { parts: cost.steps.parts });
      return cost.steps.checkpointActivations ? costs.memoryTwice : costs.memoryFits;
    case 'disk':
      return cost.rounds === undefined
        ? costs.disk
        : say(costs.diskOf, { rounds: Math.min(cost.rounds, cost.runRounds) });
  }
}
