/** The metrics of a classifier or a regression, as `murmur eval` prints them. */
import type { MetricName } from '@murmuration/base';
import type { MetricsReport } from '@murmuration/peer';
import { metricsInWords } from '@murmuration/run';
import { formatTable } from './table.ts';
import { fitWidth, printable, textWidth } from './text-width.ts';

type Classification = NonNullable<MetricsReport['classification']>;

const columnsMax = 80;
const nameColumnsMax = 28;
/** Of more classes, only those with the lowest recall are listed. */
const listedClassesMax = 20;
const worstClasses = 10;

const short = (name: string): string => fitWidth(printable(name), nameColumnsMax);
const whole = (count: number): string => count.toLocaleString('en');
const decimal = (value: number | null | undefined): string => value?.toFixed(4) ?? '–';

const omissions: Readonly<Record<NonNullable<Classification['aucOmitted']>, string>> = {
  'one-class': 'undefined: the data have only one class',
  'too-many-scores': 'not computed: samples × classes exceeds 67 million',
};

function summaryLines(report: MetricsReport): readonly string[] {
  const { classes = [], aucOmitted } = report.classification ?? {};
  const notes: Partial<Record<MetricName, string>> =
    classes.length === 2
      ? { f1: `positive class: ${short(classes[1] as string)}` }
      : { f1: 'macro average', auc: 'macro average, one-vs-rest' };
  const line = (label: string, ...cells: string[]): string =>
    `${label.padEnd(19)}${cells.join('  ')}`.trimEnd();
  return [
    ...metricsInWords(report, 4).map(({ name, label, value }) => line(label, value, notes[name] ?? '')),
    ...(aucOmitted ? [line('AUC', omissions[aucOmitted])] : []),
  ];
}

function classTable({ classes, precision, recall, support }: Classification): string {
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

/** Paragraphs of at most 80 columns: the metrics, those of each class, and the confusion matrix. None for other models. */
export function metricsParagraphs(report: MetricsReport): readonly string[] {
  const { classification } = report;
  return [
    summaryLines(report).join('\n'),
    ...(classification
      ? [classTable(classification), matrixTable(classification) ?? confusionsTable(classification)]
      : []),
  ].filter((paragraph): paragraph is string => Boolean(paragraph));
}
