import type { Rank } from '../streams/serve.ts';

export interface Occupant {
  readonly peer: string;
  readonly rank: Rank;
  readonly isIdle: boolean;
}

/**
 * The connections to close so that a newcomer gets in, of a list with the oldest first. Only its first request can show
 * that it is invited or queued, so nobody is refused. Members stay, and a placed volunteer has one connection beyond the maximum.
 */
export function surplusOf<Each extends Occupant>(all: readonly Each[], connectionsMax: number): Each[] {
  const newest = new Set(new Map(all.map((each) => [each.peer, each])).values());
  const counted = all.filter((each) => each.rank !== 'placed' || !newest.has(each));
  const order = (each: Each): number => (!newest.has(each) ? 0 : each.isIdle ? 1 : 2);
  return counted
    .filter(({ rank }) => rank !== 'member')
    .sort((a, b) => order(a) - order(b))
    .slice(0, Math.max(0, counted.length - connectionsMax));
}
