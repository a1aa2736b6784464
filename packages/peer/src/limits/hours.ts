import type { Hours } from './peer-limits.ts';

/** That hour of the day, on the day that lies so many days after `now`; right also where clocks are changed. */
function at(now: Date, days: number, hour: number): number {
  const minutes = Math.round(60 * hour);
  return new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, 0, minutes).getTime();
}

/** When the next of these hours begin, in ms since 1970; `undefined` during them. */
export function hoursBegin({ from, to }: Hours, now: Date): number | undefined {
  const lasts = from < to ? 0 : 1;
  for (const day of [-1, 0])
    if (at(now, day, from) <= now.getTime() && now.getTime() < at(now, day + lasts, to)) return undefined;
  const today = at(now, 0, from);
  return today > now.getTime() ? today : at(now, 1, from);
}

/** Returns the length of a daily time window in hours; 24 if `from` equals `to`. */
export const lengthOf = ({ from, to }: Hours): number => (to - from + 24) % 24 || 24;
