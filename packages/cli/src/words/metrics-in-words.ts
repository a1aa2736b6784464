import type { MetricName } from '@murmuration/base';
import type { MetricsReport } from '@murmuration/peer';
import { metricsInWords } from '@murmuration/run';
import { counted } from './format.ts';

const briefly: readonly MetricName[] = ['accuracy', 'auc', 'rmse', 'r2'];

/** The two main metrics, for a status line. */
export const metricParts = (report: MetricsReport): readonly string[] =>
  metricsInWords(report).flatMap(({ name, label, value }) =>
    briefly.includes(name) ? [`${label} ${value}`] : [],
  );

/** All metrics in one line; empty for other models. */
export function metricsLine(report: MetricsReport): string {
  const parts = metricsInWords(report).map(({ label, value }) => `${label} ${value}`);
  return parts.length === 0 ? '' : `${parts.join(', ')} (${counted(report.samples ?? 0, 'sample')})`;
}
