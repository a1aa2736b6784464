import type { Estimate, OfRow } from './estimates.ts';

export interface FollowUp {
  readonly time: number;
  /** Otherwise the row is censored at that time. */
  readonly hasEvent: boolean;
}

export interface ObservedRisk extends Estimate {
  /** The inverse probability of not being censored; 0 for a row whose state at the horizon is unknown. */
  readonly weight: OfRow;
  /** False if the last row is censored before the horizon. The value is then the risk until that time. */
  readonly reachesHorizon: boolean;
}

/** The Kaplan–Meier estimate of the risk by a horizon, with Greenwood's variance. */
export function kaplanMeier(rows: readonly FollowUp[], horizon: number): ObservedRisk {
  const ended = [...rows.entries()]
    .filter(([, { time, hasEvent }]) => time < horizon || (hasEvent && time === horizon))
    .sort(([, a], [, b]) => a.time - b.time);
  const early = new Map<number, { readonly weight: number; readonly influence: number }>();
  let [atRisk, survival, greenwood] = [rows.length, 1, 0];
  for (const tied of Map.groupBy(ended, ([, { time }]) => time).values()) {
    const events = tied.filter(([, { hasEvent }]) => hasEvent).length;
    greenwood += events / (atRisk * (atRisk - events));
    const ofEvent = {
      weight: (rows.length * survival) / atRisk,
      influence: 1 / (atRisk - events) - greenwood,
    };
    for (const [row, { hasEvent }] of tied)
      early.set(row, hasEvent ? ofEvent : { weight: 0, influence: -greenwood });
    survival *= 1 - events / atRisk;
    atRisk -= tied.length;
  }
  return {
    value: 1 - survival,
    scale: 'logit',
    variance: survival ** 2 * greenwood,
    influence: (row) => survival * (early.get(row)?.influence ?? -greenwood),
    weight: (row) => early.get(row)?.weight ?? (rows.length * survival) / atRisk,
    reachesHorizon: atRisk > 0 || survival === 0,
  };
}
