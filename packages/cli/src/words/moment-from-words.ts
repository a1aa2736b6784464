import { hour, minute, second } from '@murmuration/base';
import { InvalidArgumentError } from 'commander';

const units: Readonly<Record<string, number>> = {
  s: second,
  min: minute,
  h: hour,
  d: 24 * hour,
  w: 7 * 24 * hour,
};

/** For commander: a time in ms since 1970, of `2h` (so long ago), `2026-03-09` or `2026-03-09 14:05` on this clock. */
export function momentFromWords(text: string, now: () => number = Date.now): number {
  const [, count, unit = ''] = /^(\d{1,6})\s*(s|min|h|d|w)$/.exec(text.trim()) ?? [];
  if (count !== undefined) return now() - Number(count) * (units[unit] as number);
  const [, date, time = '00:00'] = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d))?$/.exec(text.trim()) ?? [];
  const ms = date === undefined ? Number.NaN : new Date(`${date}T${time}`).getTime();
  if (Number.isNaN(ms))
    throw new InvalidArgumentError(
      'Expected a duration such as 2h, 30min or 7d, or a date such as 2026-03-09.',
    );
  return ms;
}
