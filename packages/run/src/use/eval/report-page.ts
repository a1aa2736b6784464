/** The page of `eval --report`, after TRIPOD's items on participants and performance. It quotes no cell and no folder. */

import { basename, resolve } from 'node:path';
import type { RunConfig } from '@murmuration/base';
import { baselineWarning, type Curve, describeMetrics, drawCurve } from '@murmuration/base/metrics';
import { notableClippedShare, type TableReport } from '@murmuration/datasets';
import type { MetricsReport } from '@murmuration/peer';
import { metricRows, whole } from '../metrics-in-words.ts';
import type { EvaluatedData } from '../use-model.ts';
import { cohortTable, countsInWords, suppressionNote } from './cohort-table.ts';
import { preciseSamplesMin } from './defaults.ts';
import { type Cells, h, htmlDocument, type Markup, table } from './html.ts';

export interface ReportedData extends EvaluatedData {
  /** Whether these are files that the peer trains on. */
  readonly isOwn: boolean;
  /** Of a whole table, also where only its validation split was evaluated. */
  readonly cohort: TableReport | undefined;
}

export interface Study {
  readonly run: RunConfig;
  readonly runId: string;
  readonly round: number;
  readonly isPrivate: boolean;
  readonly results: readonly ReportedData[];
}

const heading = (text: string): Markup => h('h3', {}, text);
export const note = (text: string): Markup => h('p', { class: 'note' }, text);
export const cautions = (...texts: readonly (string | false | undefined)[]): readonly Markup[] =>
  texts.flatMap((text) => (text ? [h('p', { class: 'caution' }, text)] : []));

function clippingOf({ count, summaries }: TableReport, rowsPerPatient: number): string | undefined {
  const columns = summaries.flatMap(({ name, numbers }) => {
    if (!numbers || numbers.clippedShare <= notableClippedShare) return [];
    const clipped = Math.round(numbers.clippedShare * count);
    return `${name}, ${countsInWords([clipped, count - clipped], rowsPerPatient)[0]}`;
  });
  if (columns.length === 0) return undefined;
  return (
    `Rows with clipped values: ${columns.join('; ')}. The model reads them as the nearest bound of its range. ` +
    'Check the unit, or declare a range that covers them in the schema of a new run.'
  );
}

function designOf(result: ReportedData): readonly Markup[] {
  const { part, isOwn, measured, skipped, warnings, cohort } = result;
  const { clusters, outcomes, caution } = describeMetrics(result);
  const patients =
    clusters === undefined ? '' : ` in ${whole(clusters)} clusters (patients or other identifiers)`;
  const sizes = [clusters ?? measured, ...outcomes.map(([, count]) => count)];
  return [
    h(
      'p',
      {},
      `Evaluated: ${part === 'all' ? 'all of the data' : 'the validation split'}, ${whole(measured)} samples${patients}.`,
      skipped ? ` Invalid, unlabeled or truncated samples: ${whole(skipped.count)}.` : '',
      isOwn ? '' : ' Whether this site or another trained on the same patients was not checked.',
    ),
    ...cautions(
      caution,
      baselineWarning(result),
      cohort && clippingOf(cohort, measured / (clusters ?? measured)),
      part === 'all' &&
        isOwn &&
        'Apparent performance: the model was trained on these data, so the results are optimistic.',
      part === 'held-out' &&
        'Internal validation: the split may have chosen when training stopped, so the results can be optimistic.',
      sizes.some((size) => size < preciseSamplesMin) &&
        `Small sample: with fewer than ${preciseSamplesMin} patients, or samples of an outcome, the intervals may be too narrow.`,
      warnings &&
        `Warnings about the data: ${warnings.length}. They quote values, so only “murmur eval” prints them.`,
    ),
  ];
}

function cohortOf(result: ReportedData): readonly Markup[] {
  const { cohort, measured } = result;
  const { clusters = measured, outcomes, atHorizon = [] } = describeMetrics(result);
  if (!cohort && outcomes.length === 0) return [];
  function countTable(title: string, groups: typeof outcomes): readonly Markup[] {
    const counts = countsInWords(
      groups.map(([, count]) => count),
      measured / clusters,
    );
    const rows = groups.map(([name], index) => [name, counts[index] ?? '']);
    return rows.length > 0 ? [table([title, 'Evaluated samples'], rows)] : [];
  }
  return [
    heading('Cohort'),
    ...countTable('Outcome', outcomes),
    ...countTable('At the horizon', atHorizon),
    ...(cohort
      ? [
          cohortTable(cohort, measured / clusters),
          note(
            `The columns describe all ${whole(cohort.count)} rows${cohort.count > measured ? ', not only the validation split' : ''}. ` +
              'Quartiles are rounded, and in a large table estimated from a sample. Rows with missing values are kept: the model reads that a value is missing.',
          ),
        ]
      : []),
    note(suppressionNote),
  ];
}

const captionOf = ({ kind }: Curve): string =>
  kind === 'roc'
    ? 'ROC curve: the diagonal is chance. '
    : 'Calibration: samples are grouped by quantiles of the prediction, bars are 95 % confidence intervals, and the diagonal is perfect calibration. ';

export function metricsOf(
  result: MetricsReport & { readonly loss?: number | null },
  methods: readonly string[],
): readonly Markup[] {
  const { curves } = describeMetrics(result);
  const rows = metricRows(result).map((row) => [row.label, row.value || '–', row.interval || '–', row.note]);
  const caption = h('figcaption', {}, ...curves.map(captionOf));
  return [
    table(
      ['Metric', 'Estimate', '95 % CI', 'Note'],
      result.loss === undefined
        ? rows
        : [...rows, ['loss', result.loss?.toFixed(3) ?? '–', '–', 'as defined for training']],
    ),
    note(
      [
        ...methods,
        'The intervals do not cover the randomness of training, or differences between sites.',
      ].join(' '),
    ),
    ...(curves.length > 0 ? [h('figure', {}, ...curves.map((curve) => drawCurve(h, curve)), caption)] : []),
  ];
}

const performanceOf = (result: ReportedData): readonly Markup[] => [
  heading('Performance'),
  ...metricsOf(result, describeMetrics(result).methods),
];

function importanceOf({ importance }: ReportedData): readonly Markup[] {
  if (!importance) return [];
  const { columns, samples, repeats } = importance;
  const largest = columns[0]?.mean ?? 0;
  const bar = (mean: number): Markup =>
    h('div', { class: 'bar', style: `width: ${mean > 0 ? ((100 * mean) / largest).toFixed(1) : 0}%` });
  return [
    heading('Permutation importance'),
    table(
      ['Column', 'Loss increase', 'SD', ''],
      columns.map(({ name, mean, std }) => [name, mean.toFixed(4), std.toFixed(4), bar(mean)]),
    ),
    note(
      `Each column was shuffled ${repeats} times among ${whole(samples)} rows. The standard deviation (SD) is over these repeats. ` +
        'Importance shows what the model relies on. It is no causal effect, and correlated columns share it.',
    ),
  ];
}

const sectionOf = (result: ReportedData): Markup =>
  h(
    'section',
    {},
    h('h2', {}, basename(resolve(result.data))),
    ...[designOf, cohortOf, performanceOf, importanceOf].flatMap((part) => part(result)),
  );

const runLabel = 'Murmuration run';

export const isReportPage = (content: Buffer): boolean =>
  content.includes(h('th', { scope: 'row' }, runLabel).html);

export function studyPage(
  { run, runId }: Pick<Study, 'run' | 'runId'>,
  fact: Cells,
  ...body: readonly Markup[]
): string {
  const title = `Evaluation report: ${run.name}`;
  return htmlDocument(
    title,
    h('h1', {}, title),
    table(
      [],
      [
        [runLabel, h('code', {}, runId)],
        fact,
        ...(run.data.kind === 'table' ? [['Label', run.data.label.name]] : []),
      ],
    ),
    ...body,
  );
}

export function reportPage({ round, isPrivate, results, ...study }: Study): string {
  return studyPage(
    study,
    ['Round', whole(round)],
    ...cautions(
      round === 0 && 'No round is certified yet: this is the initial model.',
      isPrivate &&
        'The figures on this page have no noise. The differential privacy guarantee of training does not cover them.',
    ),
    ...results.map(sectionOf),
  );
}
