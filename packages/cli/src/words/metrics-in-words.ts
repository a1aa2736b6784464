import type { MetricsReport } from '@murmuration/peer';
import { metricRows } from '@murmuration/run';
import { counted } from '@murmuration/system/command';

/** The metrics of a status line, or the longer list of a log line. */
export const metricParts = (report: MetricsReport, within: 'status' | 'log' = 'status'): readonly string[] =>
  metricRows(report).flatMap(({ line, label, value }) =>
    value && (line === 'status' || line === within) ? [`${label} ${value}`] : [],
  );

/** The main metrics in one line; empty for other models. */
export function metricsLine(report: MetricsReport): string {
  const parts = metricParts(report, 'log');
  return parts.length === 0 ? '' : `${parts.join(', ')} (${counted(report.samples ?? 0, 'sample')})`;
}
