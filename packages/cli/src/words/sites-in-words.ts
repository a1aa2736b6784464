/** What secure aggregation hides of a site, and what it does not. */
export const maskedParts = ['cohort statistics', 'regression', "the final model's metrics"] as const;
export const unmaskedParts = [
  'training deltas',
  'training loss',
  'rounded row counts',
  'an inferred schema',
] as const;

export const sitesInWords = (count: number): string =>
  `secure aggregation over ${count} sites. Masked: ${maskedParts.join(', ')}. NOT masked: ${unmaskedParts.join(', ')}`;

export function summedInWords({
  step,
  complete,
}: {
  readonly step: number;
  readonly complete: boolean;
}): string {
  if (complete) return "secure aggregation is complete: summed the model's metrics over all sites";
  return `summed ${step === 0 ? 'the cohort statistics' : `regression step ${step}`} over all sites`;
}
