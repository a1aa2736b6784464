import type { MetricName } from '@murmuration/base';
import { type DescribedMetric, describeMetrics } from '@murmuration/base/metrics';
import type { MetricsReport } from '@murmuration/peer';

/** A metric as the cells of a table. Those that it lacks are empty. */
export interface MetricRow extends Pick<DescribedMetric, 'name' | 'label' | 'line'> {
  readonly value: string;
  readonly interval: string;
  /** It may contain the name of a class. */
  readonly note: string;
}

function noteOf({ value, omission, positiveClass, ideal, average }: DescribedMetric): string {
  if (value === null) return omission ?? 'undefined';
  if (positiveClass !== undefined) return `positive class: ${positiveClass}`;
  return ideal === undefined ? (average ?? '') : `ideal: ${ideal}`;
}

/** Rounded to so many decimals. */
export const metricRows = (report: MetricsReport, digits = 3): readonly MetricRow[] =>
  describeMetrics(report).metrics.map((metric) => {
    const inDigits = (value: number): string =>
      metric.format === 'quantity'
        ? value.toLocaleString('en', { maximumSignificantDigits: digits + 1 })
        : value.toFixed(digits);
    return {
      ...metric,
      value: metric.value === null ? '' : inDigits(metric.value),
      interval: metric.interval?.map(inDigits).join(' to ') ?? '',
      note: noteOf(metric),
    };
  });

/** Formats each defined metric as a label and a value with `digits` decimals. */
export const metricsInWords = (
  report: MetricsReport,
  digits = 3,
): readonly { readonly name: MetricName; readonly label: string; readonly value: string }[] =>
  metricRows(report, digits).flatMap(({ name, label, value }) => (value ? [{ name, label, value }] : []));
