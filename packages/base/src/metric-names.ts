/** The metrics of classifiers and regressions that are single numbers, in the order in which they are shown. */
export const metricNames = ['accuracy', 'balancedAccuracy', 'f1', 'auc', 'rmse', 'mae', 'r2'] as const;
export type MetricName = (typeof metricNames)[number];

type Values = Partial<Record<MetricName, number | null>>;

/** Lists those that a report defines. */
export function metricValues(report: {
  readonly classification?: Values;
  readonly regression?: Values;
}): readonly (readonly [MetricName, number])[] {
  const values = { ...report.classification, ...report.regression };
  return metricNames.flatMap((name) => {
    const value = values[name];
    return typeof value === 'number' ? [[name, value] as const] : [];
  });
}
