/** Survival metrics that add over sites: pairs are compared within a site, and each site weights for its own censoring. */
import { type ScoreSums, sumOver } from '@murmuration/secure';
import { concordance } from '../metrics/concordance.ts';
import { logitInterval } from '../metrics/estimates.ts';
import { type FollowUp, kaplanMeier } from '../metrics/kaplan-meier.ts';
import type { Survival } from '../metrics/survival-tally.ts';
import { summedCalibration } from './summed-calibration.ts';

export interface SurvivalRow extends FollowUp {
  /** What the concordance ranks. */
  readonly score: number;
  /** By the horizon. */
  readonly risk: number;
  readonly patient: unknown;
}

/** `followed` counts the rows of the sites whose follow-up reaches the horizon. The figures after it are of those sites. */
const names = [
  'events',
  'pairs',
  'ordered',
  'orderedVariance',
  'allPredicted',
  'followed',
  'early',
  'censored',
  'predicted',
  'observed',
  'observedVariance',
  'errors',
] as const;
type Moments = Record<(typeof names)[number], number>;

function addCalibration(sums: ScoreSums, rows: readonly SurvivalRow[], horizon: number): Partial<Moments> {
  const { value, variance, weight, reachesHorizon } = kaplanMeier(rows, horizon);
  if (!reachesHorizon) return {};
  const known = rows
    .map(({ risk, hasEvent, time, patient }, row) => ({
      risk,
      isOwn: hasEvent && time <= horizon,
      weight: weight(row),
      patient: patient ?? row,
    }))
    .filter((row) => row.weight > 0);
  for (const { risk, ...score } of known) sums.addRisk(0, risk, score);
  return {
    followed: rows.length,
    early: sumOver(known, ({ isOwn }) => Number(isOwn)),
    censored: rows.length - known.length,
    predicted: sumOver(rows, ({ risk }) => risk),
    observed: rows.length * value,
    observedVariance: rows.length ** 2 * (variance || 0),
    errors: sumOver(known, (row) => row.weight * (Number(row.isOwn) - row.risk) ** 2),
  };
}

/** Once, with all of a site's rows. */
export function addSurvival(sums: ScoreSums, rows: readonly SurvivalRow[], horizon: number): void {
  const { value = 0, pairs = 0, influence = () => 0 } = concordance(rows) ?? {};
  const moments: Partial<Moments> = {
    events: sumOver(rows, ({ hasEvent }) => Number(hasEvent)),
    // A site weighs as its pairs per row, about its events. Its pairs grow with the square of its size.
    pairs: pairs / rows.length,
    ordered: (value * pairs) / rows.length,
    orderedVariance: sumOver(rows.keys(), (row) => ((influence(row) * pairs) / rows.length) ** 2),
    allPredicted: sumOver(rows, ({ risk }) => risk),
    ...addCalibration(sums, rows, horizon),
  };
  sums.moments.set(names.map((name) => moments[name] ?? 0));
}

export function summedSurvival(sums: ScoreSums, horizon: number, cellMin: number): Survival {
  const moments = Object.fromEntries(names.map((name, at) => [name, sums.moments[at]])) as Moments;
  const { events, pairs, ordered, followed, early, censored, observed } = moments;
  const [rows = 0] = sums.totals;
  const intervals = Object.entries({
    concordance: logitInterval(ordered / pairs, moments.orderedVariance / pairs ** 2),
    meanObserved: logitInterval(observed / followed, moments.observedVariance / followed ** 2),
  });
  return {
    concordance: pairs > 0 ? ordered / pairs : null,
    horizon,
    brier: followed > 0 ? moments.errors / followed : null,
    meanPredicted: followed > 0 ? moments.predicted / followed : moments.allPredicted / rows,
    meanObserved: followed > 0 ? observed / followed : null,
    support: [rows - events, events],
    atHorizon: { events: early, censored, atRisk: followed - early - censored },
    intervals: Object.fromEntries(intervals.filter(([, [low, high]]) => low < high)),
    curves: summedCalibration(sums, cellMin, observed / early),
  };
}
