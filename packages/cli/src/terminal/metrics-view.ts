import { describeMetrics } from '@murmuration/base/metrics';
import type { MetricsReport } from '@murmuration/peer';
import { type EvaluatedData, metricRows } from '@murmuration/run';
import { fitWidth, printable, textWidth } from '../words/text-width.ts';
import { formatTable } from './table.ts';

type Classification = NonNullable<MetricsReport['classification']>;

const columnsMax = 80;
const nameColumnsMax = 28;
/** Of more classes, only those with the lowest recall are listed. */
const listedClassesMax = 20;
const worstClasses = 10;
const listedColumnsMax = 10;

const short = (name: string): string => fitWidth(printable(name), nameColumnsMax);
const whole = (count: number): string => count.toLocaleString('en');
const decimal = (value: number | null | undefined): string => value?.toFixed(4) ?? '–';

export function summaryLines(report: MetricsReport): readonly string[] {
  const rows = metricRows(report, 4).map((row) => ({
    ...row,
    interval: row.interval && `(${row.interval})`,
  }));
  const widthOf = (key: 'label' | 'value' | 'interval'): number =>
    Math.max(0, ...rows.map((row) => row[key].length));
  const lines = rows.map(({ label, value, interval, note }) => {
    const figures = value ? [value.padStart(widthOf('value')), interval.padEnd(widthOf('interval'))] : [];
    const cells = [label.padEnd(widthOf('label')), ...figures, printable(note)];
    return fitWidth(cells.filter(Boolean).join('  ').trimEnd(), columnsMax);
  });
  if (widthOf('interval') === 0) return lines;
  const { clusters } = describeMetrics(report);
  const basis =
    clusters === undefined ? 'for independent samples' : `for ${whole(clusters)} clusters of rows`;
  return [...lines, `In parentheses: 95 % confidence intervals, ${basis}.`];
}

function importanceTable({ columns, samples, repeats }: NonNullable<EvaluatedData['importance']>): string {
  const rows = columns
    .slice(0, listedColumnsMax)
    .map(({ name, mean, std }) => [short(name), decimal(mean), decimal(std)]);
  return [
    `Permutation importance (${whole(samples)} rows, ${repeats} repeats):`,
    formatTable(['column', 'loss increase', 'SD'], rows),
    ...(rows.length < columns.length ? [`and ${columns.length - rows.length} more (--json has all)`] : []),
  ].join('\n');
}

function classTable({
  classes,
  precision,
  recall,
  support,
}: Pick<Classification, 'classes' | 'precision' | 'recall' | 'support'>): string {
  const all = [...classes.keys()];
  const isWhole = all.length <= listedClassesMax;
  const listed = isWhole
    ? all
    : all
        .filter((index) => recall[index] !== null)
        .sort((a, b) => (recall[a] as number) - (recall[b] as number))
        .slice(0, worstClasses);
  const table = formatTable(
    ['class', 'precision', 'recall', 'samples'],
    listed.map((index) => [
      short(classes[index] as string),
      decimal(precision[index]),
      decimal(recall[index]),
      whole(support[index] as number),
    ]),
  );
  return isWhole ? table : `Lowest recall among ${whole(all.length)} classes (--json has all):\n${table}`;
}

const fits = (table: string): boolean => table.split('\n').every((line) => textWidth(line) <= columnsMax);

/** Columns have the names of the classes if those fit, else their numbers. */
function matrixTable({ classes, confusion }: Classification): string | undefined {
  if (!confusion || classes.length > listedClassesMax) return undefined;
  const tableOf = (columns: readonly string[], rows: readonly string[]): string =>
    formatTable(
      ['actual \\ predicted', ...columns],
      confusion.map((counts, index) => [rows[index] as string, ...counts.map(whole)]),
    );
  const names = classes.map(short);
  const numbered = classes.map((name, index) => fitWidth(printable(`${index} ${name}`), 18));
  return [tableOf(names, names), tableOf([...classes.keys()].map(String), numbered)].find(fits);
}

function confusionsTable({ topConfusions }: Classification): string | undefined {
  if (topConfusions.length === 0) return undefined;
  const rows = topConfusions.map(({ actual, predicted, count }) => [
    short(actual),
    short(predicted),
    whole(count),
  ]);
  return `Most frequent errors:\n${formatTable(['actual', 'predicted', 'samples'], rows, ['left', 'left', 'right'])}`;
}

/** Paragraphs of at most 80 columns: the metrics, those of each class, the confusion matrix and importances. None for other models. */
export function metricsParagraphs(
  report: MetricsReport & Pick<EvaluatedData, 'importance'>,
): readonly string[] {
  const { classification, multiLabel, importance } = report;
  return [
    summaryLines(report).join('\n'),
    ...(classification
      ? [classTable(classification), matrixTable(classification) ?? confusionsTable(classification)]
      : []),
    multiLabel && classTable(multiLabel),
    importance && importanceTable(importance),
  ].filter((paragraph): paragraph is string => Boolean(paragraph));
}
