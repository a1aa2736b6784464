/** Accuracy, AUC and the other metrics of measured rounds, as the data directory keeps them. They never leave the peer. */

import { type MetricName, metricValues } from '@murmuration/base';
import { type MetricKind, metricKindOf } from '@murmuration/base/metrics';
import type { Evaluation } from '@murmuration/engine';
import type { Store } from '@murmuration/store';
import { keptClassesMax, keptReportsMax } from '../defaults.ts';
import { getJson, putJson } from '../json-settings.ts';

/** The metrics of a classifier, a regression or study material. With more than 16 classes, the lists by class are empty. */
export interface MetricsReport extends Pick<Evaluation, MetricKind | 'recall'> {
  /** How many samples were measured. */
  readonly samples?: number;
}

/** Extracts an evaluation's task metrics, compact enough for every status; `undefined` if it has none. */
export function reportOf(evaluation: Evaluation): MetricsReport | undefined {
  const { classification, multiLabel, recall, measured } = evaluation;
  const kind = metricKindOf(evaluation);
  if (recall !== undefined) return { recall };
  const empty = { classes: [], precision: [], recall: [], support: [] };
  if (multiLabel && multiLabel.classes.length > keptClassesMax)
    return { samples: measured, multiLabel: { ...multiLabel, ...empty } };
  if (!classification) return kind && { samples: measured, [kind]: evaluation[kind] };
  const samples = classification.support.reduce((sum, count) => sum + count, 0);
  if (classification.classes.length <= keptClassesMax) return { samples, classification };
  return { samples, classification: { ...classification, ...empty, confusion: null } };
}

/** The evaluation metrics of one round. */
export interface RoundReport extends MetricsReport {
  readonly round: number;
}

/** `set` is the path of an evaluation set; `undefined` stands for the validation split. */
const keyOf = (name: MetricName | 'reports', set: string | undefined): string =>
  set === undefined ? `held-out-${name}` : `set-${name}:${set}`;

/** The reports of the latest measured rounds and of the best one. */
export const keptReports = (store: Pick<Store, 'getSetting'>, set?: string): readonly RoundReport[] =>
  getJson<RoundReport[]>(store, keyOf('reports', set)) ?? [];

/** One metric in each measured round, starting at `from`. */
export const metricCurve = (
  store: Pick<Store, 'metrics'>,
  { name, set }: { readonly name: MetricName; readonly set: string | undefined },
  from = 0,
): readonly { readonly round: number; readonly value: number }[] =>
  store.metrics(keyOf(name, set), from).map(({ height, value }) => ({ round: height, value }));

/** Adds a round to the curves, and keeps its report. */
export function putReport(
  store: Pick<Store, 'putMetric' | 'getSetting' | 'putSetting' | 'bestState' | 'atomically'>,
  set: string | undefined,
  report: RoundReport,
): void {
  const timeMs = Date.now();
  const best = store.bestState()?.round;
  const all = [...keptReports(store, set).filter(({ round }) => round !== report.round), report];
  const kept = all.filter(({ round }, index) => round === best || index >= all.length - keptReportsMax);
  store.atomically(() => {
    for (const [name, value] of metricValues(report))
      store.putMetric({ height: report.round, name: keyOf(name, set), value, timeMs });
    putJson(store, keyOf('reports', set), kept);
  });
}
