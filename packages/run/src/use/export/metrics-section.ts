/** The part of a model card with the metrics of a classifier or a regression. */

import { describeMetrics } from '@murmuration/base/metrics';
import type { MetricsReport } from '@murmuration/peer';
import { shownPatientsMin } from '../eval/defaults.ts';
import { metricRows, whole } from '../metrics-in-words.ts';
import type { MeasuredMetrics } from './card-metrics.ts';
import { inMarkdown, markdownTable } from './markdown.ts';

type Classification = NonNullable<MetricsReport['classification']>;

const decimal = (value: number | null | undefined): string => value?.toFixed(3) ?? '–';

function errorsText({ classes, confusion, precision, recall, topConfusions }: Classification): string {
  const names = classes.map(inMarkdown);
  if (confusion)
    return markdownTable(
      ['actual class', ...names.map((name) => `predicted ${name}`), 'precision', 'recall'],
      confusion.map((counts, index) => [
        names[index] as string,
        ...counts.map(whole),
        decimal(precision[index]),
        decimal(recall[index]),
      ]),
    );
  const rows = topConfusions.map(({ actual, predicted, count }) => [
    inMarkdown(actual),
    inMarkdown(predicted),
    whole(count),
  ]);
  return rows.length === 0
    ? 'No sample was misclassified.'
    : `Most frequent errors:\n\n${markdownTable(['actual', 'predicted', 'samples'], rows)}`;
}

const labelsText = ({ classes, precision, recall }: NonNullable<MetricsReport['multiLabel']>): string =>
  markdownTable(
    ['label', 'precision', 'recall'],
    classes.map((name, index) => [inMarkdown(name), decimal(precision[index]), decimal(recall[index])]),
  );

function paragraphsOf(report: MeasuredMetrics): readonly string[] {
  const { set, round, samples = 0, classification, multiLabel } = report;
  const { outcomes, clusters, methods } = describeMetrics(report);
  // The observed mean of one patient is that patient's value.
  const rows = metricRows(report).filter(({ line }) => line || (clusters ?? samples) >= shownPatientsMin);
  const counts = outcomes.map(([name, count]) => `${whole(count)} “${inMarkdown(name)}”`);
  const data = set === undefined ? 'validation split' : `evaluation set ${inMarkdown(set)}`;
  return [
    `After round ${whole(round)}, on ${whole(samples)} samples of the exporting peer's ${data}:`,
    markdownTable(
      ['metric', 'value', '95 % CI', 'note'],
      rows.map(({ label, value, interval, note }) => [label, value, interval, note].map(inMarkdown)),
    ),
    ...(counts.length > 0 ? [`Samples by outcome: ${counts.join(', ')}.`] : []),
    ...(clusters === undefined ? [] : [`The samples form ${whole(clusters)} clusters.`]),
    ...(methods.length > 0 ? [inMarkdown(methods.join(' '))] : []),
    ...(classification ? [errorsText(classification)] : []),
    ...(multiLabel?.classes.length ? [labelsText(multiLabel)] : []),
  ];
}

/** Empty without metrics; else it ends with a blank line. */
export const metricsSection = (reports: readonly MeasuredMetrics[] = []): string =>
  reports.length === 0 ? '' : `${['## Metrics', ...reports.flatMap(paragraphsOf)].join('\n\n')}\n\n`;
