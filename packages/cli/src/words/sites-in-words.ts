export const sitesInWords = (count: number): string =>
  `secure aggregation over ${count} sites: gradients are masked, and every step needs all sites`;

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
