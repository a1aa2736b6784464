import type { AllSitesOptions, AllSitesResults } from './results.ts';

/**
 * Returns the statistics that a run's sites computed by secure aggregation. The peer needs no data, and may be
 * running. Throws `RunError` `bad-option` for a run without exact sums, and `no-data` for a report of too few
 * patients.
 */
export async function evaluateAllSites(options: AllSitesOptions): Promise<AllSitesResults> {
  const { readResults } = await import('./read-results.ts');
  return readResults(options);
}
