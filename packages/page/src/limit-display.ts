/** What the terminal and the dashboard share when they show limits. It imports no code, so that a browser can load it. */
import type { LimitCost } from '@murmuration/run';

/** `20:30` for 20.5. */
export function clock(hour: number): string {
  const minutes = Math.round(60 * hour);
  return [Math.floor(minutes / 60), minutes % 60].map((part) => String(part).padStart(2, '0')).join(':');
}

/** Whether a bandwidth limit makes the peer late: an upload may take half a round, the downloads a whole one. */
export const isLate = ({
  limit,
  seconds,
  roundSeconds,
}: Extract<LimitCost, { limit: 'up' | 'down' }>): boolean =>
  roundSeconds !== undefined && seconds > (limit === 'up' ? roundSeconds / 2 : roundSeconds);
