import { simulateSums } from '../../../packages/secure/test/sums/crashing-sites.ts';

/** Numbers of sites, and of sums. */
const trials = [
  [3, 10_000],
  [8, 200],
  [20, 50],
] as const;

/** The most sites up to which all sums equal the plain ones. */
export function simulatedSitesMax(isQuick: boolean): number {
  let most = 0;
  for (const [sites, sums] of trials) {
    if (simulateSums(sites, isQuick ? 2 : sums).wrong > 0) break;
    most = sites;
  }
  return most;
}
