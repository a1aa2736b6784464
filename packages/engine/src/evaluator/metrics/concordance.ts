import type { Estimate } from './estimates.ts';
import type { FollowUp } from './kaplan-meier.ts';
import { rankIn } from './rank-in.ts';

/** A Fenwick tree that counts ranks. */
class RankCounts {
  readonly #tree: Float64Array;
  size = 0;

  constructor(ranks: number) {
    this.#tree = new Float64Array(ranks + 1);
  }

  add(rank: number): void {
    for (let at = rank + 1; at < this.#tree.length; at += at & -at) (this.#tree[at] as number)++;
    this.size++;
  }

  /** Equal ranks count half. */
  below(rank: number): number {
    let sum = 0;
    for (const end of [rank, rank + 1])
      for (let at = end; at > 0; at -= at & -at) sum += this.#tree[at] as number;
    return sum / 2;
  }
}

/**
 * Harrell's C, as in lifelines: of the pairs in which one row has its event first, the share in which that row has the higher
 * score. A row that is censored at the time of an event outlives it. `undefined` without such a pair.
 */
export function concordance(
  rows: readonly (FollowUp & { readonly score: number })[],
): (Estimate & { readonly pairs: number }) | undefined {
  const scores = Float64Array.from(rows, ({ score }) => score).sort();
  const tallies = rows.map(({ time, hasEvent, score }) => ({
    time,
    hasEvent,
    rank: rankIn(scores, score, false),
    pairs: 0,
    ordered: 0,
  }));
  const byTime = [
    ...Map.groupBy(
      tallies.toSorted((a, b) => a.time - b.time),
      ({ time }) => time,
    ).values(),
  ];
  const [earlier, later] = [new RankCounts(rows.length), new RankCounts(rows.length)];
  const pairWithEarlier = (row: (typeof tallies)[number]): void => {
    row.pairs += earlier.size;
    row.ordered += earlier.size - earlier.below(row.rank);
  };
  for (const tied of byTime) {
    for (const row of tied) if (row.hasEvent) pairWithEarlier(row);
    for (const row of tied) if (row.hasEvent) earlier.add(row.rank);
    for (const row of tied) if (!row.hasEvent) pairWithEarlier(row);
  }
  const pairs = tallies.reduce((sum, row) => sum + row.pairs, 0);
  if (pairs === 0) return undefined;
  const value = tallies.reduce((sum, row) => sum + row.ordered, 0) / pairs;
  for (const tied of byTime.reverse()) {
    const events = tied.filter(({ hasEvent }) => hasEvent);
    for (const row of tied) if (!row.hasEvent) later.add(row.rank);
    for (const row of events) {
      row.pairs += later.size;
      row.ordered += later.below(row.rank);
    }
    for (const row of events) later.add(row.rank);
  }
  const influences = tallies.map((row) => (row.ordered - value * row.pairs) / pairs);
  return { value, pairs, scale: 'logit', influence: (row) => influences[row] as number };
}
