/** Metrics, recall and drift, for the terminal, reports and the model card. */

import type { MetricName } from '@murmuration/base';
import { type DescribedMetric, describeMetrics } from '@murmuration/base/metrics';
import type { MetricsReport } from '@murmuration/peer';

export const whole = (count: number): string => count.toLocaleString('en');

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

interface Share {
  readonly share: number;
  readonly before?: number | undefined;
  readonly round?: number;
}

const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;

/** The KL divergence behind `kept`, in nats a token. As a percentage it would pass for the share of abilities that remains. */
export const driftInWords = (kept: number): string => Math.log(1 / kept).toFixed(3);

/** A name and a text for each that was measured. */
export function outcomeRows({
  recall,
  kept,
}: {
  readonly recall?: Share;
  readonly kept?: Share;
} = {}): [string, string][] {
  const when = ({ round }: Share): string => (round ? ` (round ${round})` : '');
  const rows: [string, string][] = [];
  if (recall)
    rows.push([
      'recall',
      `${recall.before === undefined ? '' : `${percent(recall.before)} → `}${percent(recall.share)} of new prompts get an answer ` +
        `that begins exactly right. They are generated from the training data${when(recall)}`,
    ]);
  if (kept)
    rows.push([
      'drift',
      `${driftInWords(kept.share)} nats a token from the base model (KL) on general prompts that were not trained on; ` +
        `higher means more forgetting${when(kept)}`,
    ]);
  return rows;
}
