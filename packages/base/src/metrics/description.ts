/**
 * How a result's metrics are named and explained. The terminal, log lines, the dashboard, the report and the model card
 * all render from `describeMetrics`, so a new metric is a row here, and a new kind of result is an entry in `kinds`.
 */
import type { Curve, Interval, Uncertainty } from './uncertainty.ts';

/** The main metrics of classifiers and regressions, in the order in which they are shown. */
export const metricNames = ['accuracy', 'balancedAccuracy', 'f1', 'auc', 'rmse', 'mae', 'r2'] as const;

/** Every metric that is a single number. */
export const allMetricNames = [
  ...metricNames,
  'microF1',
  'concordance',
  'brier',
  'calibrationSlope',
  'calibrationIntercept',
  'meanPredicted',
  'meanObserved',
] as const;
export type MetricName = (typeof allMetricNames)[number];

interface MetricTraits {
  readonly label: string;
  /** A `share` may be shown in percent. A `quantity` has the label's unit, so any magnitude. */
  readonly format: 'share' | 'decimal' | 'quantity';
  /** The briefest text that has it. A log line also has those of a status line. */
  readonly line?: 'status' | 'log';
  /** The value of a calibrated model. */
  readonly ideal?: number;
  readonly positiveClass?: string;
  readonly average?: 'macro average' | 'macro average, one-vs-rest';
  /** Why it has no value, if it has none. */
  readonly omission?: string;
}

const traits: Readonly<Record<MetricName, MetricTraits>> = {
  accuracy: { label: 'accuracy', format: 'share', line: 'status' },
  balancedAccuracy: { label: 'balanced accuracy', format: 'share', line: 'log' },
  f1: { label: 'F1', format: 'decimal', line: 'log' },
  microF1: { label: 'micro F1', format: 'decimal', line: 'status' },
  auc: { label: 'AUC', format: 'decimal', line: 'status' },
  rmse: { label: 'RMSE', format: 'quantity', line: 'status' },
  mae: { label: 'MAE', format: 'quantity', line: 'log' },
  r2: { label: 'R²', format: 'decimal', line: 'status', omission: 'undefined: only one sample' },
  concordance: {
    label: 'concordance index',
    format: 'decimal',
    line: 'status',
    omission: 'undefined: no comparable pair',
  },
  brier: { label: 'Brier score', format: 'decimal' },
  calibrationSlope: { label: 'calibration slope', format: 'decimal', ideal: 1 },
  calibrationIntercept: { label: 'calibration intercept', format: 'decimal', ideal: 0 },
  meanPredicted: { label: 'mean predicted risk', format: 'share' },
  meanObserved: { label: 'observed risk', format: 'share' },
};

type Values = Partial<Record<MetricName, number | null>>;

/** What the descriptions read of a result. */
interface Result extends Values, Uncertainty {
  readonly classes?: readonly string[];
  readonly support?: readonly number[];
  readonly horizon?: number;
  readonly atHorizon?: Readonly<Record<'events' | 'censored' | 'atRisk', number>>;
  readonly aucOmitted?: keyof typeof omissions;
}

interface KindDescription {
  readonly traits: Partial<Record<MetricName, Partial<MetricTraits>>>;
  /** Sentences for a study's methods section. */
  readonly methods: readonly string[];
  /** Samples by outcome. */
  readonly outcomes?: readonly (readonly [name: string, count: number])[];
  /** Samples by their state at a survival model's horizon. */
  readonly atHorizon?: KindDescription['outcomes'];
  /** Why the metrics may mislead. */
  readonly caution?: string | undefined;
}

const omissions = {
  'one-class': 'undefined: the data have only one class',
  'too-many-scores': 'not computed: samples × classes exceeds 67 million',
} as const;

function classification({ classes = [], support = [], aucOmitted }: Result): KindDescription {
  const omitted = aucOmitted ? { omission: omissions[aucOmitted] } : {};
  const outcomes = classes.map((name, index) => [name, support[index] ?? 0] as const);
  const intervals =
    "Intervals are Wilson's for proportions, DeLong's on the logit scale for the AUC, and otherwise Wald intervals " +
    'by the delta method, on the logit or log scale where the metric is bounded.';
  if (classes.length !== 2)
    return {
      outcomes,
      traits: {
        f1: { average: 'macro average' },
        auc: { average: 'macro average, one-vs-rest', ...omitted },
      },
      methods: [
        'The prediction is the most probable class. The Brier score is summed over the classes, from 0 to 2.',
        intervals,
      ],
    };
  const positiveClass = classes[1] as string;
  return {
    outcomes,
    traits: {
      f1: { positiveClass },
      meanPredicted: { positiveClass },
      meanObserved: { positiveClass },
      auc: omitted,
      calibrationSlope: { omission: 'undefined: constant predictions, or separation', ...omitted },
      calibrationIntercept: omitted,
    },
    methods: [
      `Risk is the probability of the class “${positiveClass}”. Accuracy, balanced accuracy and F1 use the threshold 0.5.`,
      'The calibration slope is from a logistic regression of the outcome on the predicted log-odds. The intercept is ' +
        'from the same regression with the slope fixed at 1 (calibration-in-the-large).',
      intervals,
    ],
  };
}

const multiLabel = (): KindDescription => ({
  traits: { accuracy: { label: 'exact match', line: 'log' }, f1: { label: 'macro F1', line: 'status' } },
  methods: [
    'A label is predicted if its probability exceeds 0.5. Exact match is the share of samples whose labels are all right. ' +
      'Macro F1 is the mean over all labels, where one that neither occurs nor is predicted counts as 0.',
    "Intervals are Wilson's for exact match, and otherwise Wald intervals by the delta method, on the logit scale.",
  ],
});

const regression = (): KindDescription => ({
  traits: {
    calibrationSlope: { omission: 'undefined: constant predictions' },
    calibrationIntercept: { format: 'quantity' },
    meanPredicted: { label: 'mean prediction', format: 'quantity' },
    meanObserved: { label: 'observed mean', format: 'quantity' },
  },
  methods: [
    'The calibration slope is from a linear regression of observed on predicted values. The intercept is the mean of ' +
      'observed minus predicted (calibration-in-the-large).',
    'Intervals are Wald intervals with robust standard errors, on the log scale for RMSE, MAE and 1 − R².',
  ],
});

function survival({
  horizon,
  atHorizon,
  clusters,
  support: [censored = 0, events = 0] = [],
}: Result): KindDescription {
  const omission = 'undefined: follow-up ends before the horizon';
  return {
    outcomes: [
      ['censored', censored],
      ['event', events],
    ],
    atHorizon: atHorizon && [
      [`event by ${horizon}`, atHorizon.events],
      [`censored before ${horizon}`, atHorizon.censored],
      [`still at risk at ${horizon}`, atHorizon.atRisk],
    ],
    caution:
      clusters === undefined
        ? undefined
        : 'Several rows per patient: a survival model counts each row as a patient, so risks and metrics are biased. Keep one row for each patient.',
    traits: {
      brier: { label: `Brier score at ${horizon}`, omission },
      meanPredicted: { label: `predicted risk by ${horizon}` },
      meanObserved: { label: `observed risk by ${horizon}`, omission },
    },
    methods: [
      `Risk is the probability of the event by time ${horizon}, from a discrete-time hazard model with proportional odds. ` +
        'Censoring is assumed to be independent, and competing events count as censoring.',
      "The concordance index is Harrell's, over all follow-up. Observed risks are Kaplan–Meier estimates. The Brier score is " +
        'weighted by the inverse probability of censoring, which its interval takes as known.',
      'Intervals are Wald intervals on the logit scale, by the infinitesimal jackknife.',
    ],
  };
}

const kinds = { classification, multiLabel, regression, survival } satisfies Record<
  string,
  (result: Result) => KindDescription
>;

/** The key under which a report has its metrics. */
export type MetricKind = keyof typeof kinds;

/** `undefined` for a report without metrics. */
export const metricKindOf = (report: { readonly [Kind in MetricKind]?: unknown }): MetricKind | undefined =>
  (Object.keys(kinds) as MetricKind[]).find((kind) => report[kind]);

export interface DescribedMetric extends MetricTraits {
  readonly name: MetricName;
  readonly value: number | null;
  readonly interval: Interval | undefined;
}

export interface MetricsDescription extends Omit<KindDescription, 'traits'> {
  readonly outcomes: NonNullable<KindDescription['outcomes']>;
  readonly metrics: readonly DescribedMetric[];
  readonly curves: readonly Curve[];
  /** As in `Uncertainty`. */
  readonly clusters?: number | undefined;
}

/** All lists are empty for a report without metrics. One that an earlier release stored has no intervals or curves. */
export function describeMetrics(report: { readonly [Kind in MetricKind]?: Result }): MetricsDescription {
  const kind = metricKindOf(report);
  if (!kind) return { metrics: [], curves: [], methods: [], outcomes: [] };
  const result = report[kind] as Result;
  const { intervals, curves = [], clusters } = result;
  const { traits: own, methods, outcomes = [], ...remarks } = kinds[kind](result);
  const independence =
    clusters === undefined
      ? 'The intervals assume independent samples. They are too narrow if a patient has several.'
      : 'Rows with the same identifier form a cluster, and the intervals use cluster-robust standard errors.';
  return {
    metrics: allMetricNames.flatMap((name) => {
      const value = result[name];
      return value === undefined
        ? []
        : [{ name, value, interval: intervals?.[name], ...traits[name], ...own[name] }];
    }),
    curves,
    clusters,
    outcomes,
    ...remarks,
    methods: intervals ? [...methods, independence] : [],
  };
}

/** The Brier score of predicting the observed shares for everybody. */
function constantBrierOf({ horizon, meanObserved, support = [] }: Result): number {
  const total = support.reduce((sum, count) => sum + count, 0);
  const risks = horizon === undefined ? support.map((count) => count / total) : [meanObserved ?? 0];
  return risks.slice(risks.length === 2 ? 1 : 0).reduce((sum, risk) => sum + risk * (1 - risk), 0);
}

/**
 * A warning if the model's squared error is no lower than that of the best constant. Data with one class give none.
 * It has no figure: the constant's would reveal a suppressed count.
 */
export function baselineWarning(report: { readonly [Kind in MetricKind]?: Result }): string | undefined {
  const { classification, survival, regression } = report;
  const result = classification ?? survival ?? {};
  const constant = constantBrierOf(result);
  const isNoBetter = constant > 0 ? (result.brier ?? 0) >= constant : (regression?.r2 ?? 1) <= 0;
  if (!isNoBetter) return undefined;
  return (
    `Warning: on these data, the model's ${regression ? 'RMSE' : 'Brier score'} is no better than that of a constant prediction. ` +
    'The model may be overfitted or untrained, or the data too few or unlike the training data. Validate it on other data before use.'
  );
}

/** Lists those that a report defines. */
export function metricValues(
  report: { readonly [Kind in MetricKind]?: Values },
): readonly (readonly [MetricName, number])[] {
  return describeMetrics(report).metrics.flatMap(({ name, value }) =>
    value === null ? [] : [[name, value] as const],
  );
}
