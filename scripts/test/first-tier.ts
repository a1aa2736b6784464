/**
 * The tests of a plain `npm test`: a few that must be there, then the cheapest, until a budget is spent. Only the
 * committed durations decide. A file without one cannot break the budget, because it runs with `--rest`.
 */

/** Real peers that train over sockets, and the checks that most changes break. */
export const alwaysFirst: readonly string[] = [
  'test/three-peers.test.ts',
  'packages/peer/test/peer.test.ts',
  'test/docs.test.ts',
];

/**
 * Of ten processor minutes on a 2 GHz Xeon. The rest is for the build (80 s), for starting jobs and loading modules, and
 * for a busy machine, on which the same work takes a quarter more.
 */
const budgetSeconds = 240;

export function firstTier(
  tests: readonly string[],
  cpuSecondsOf: (test: string) => number | undefined,
): Set<string> {
  const costOf = (test: string): number => cpuSecondsOf(test) ?? Number.MAX_VALUE;
  const tier = new Set(alwaysFirst);
  let spent = alwaysFirst.reduce((sum, test) => sum + costOf(test), 0);
  for (const test of tests.filter((each) => !tier.has(each)).sort((a, b) => costOf(a) - costOf(b))) {
    spent += costOf(test);
    if (spent > budgetSeconds) break;
    tier.add(test);
  }
  return tier;
}
