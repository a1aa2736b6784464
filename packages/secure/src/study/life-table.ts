// biome-ignore-all lint/plugin: only reported; no query follows from it
/** Kaplan–Meier and Aalen–Johansen estimates from counts on a grid. */
import type { Interval } from '@murmuration/base/metrics';
import { normalPercentile } from '../queries/defaults.ts';
import { sumOver } from '../queries/fixed-point.ts';

/** Of the interval that ends at `time`. */
export interface IntervalCounts {
  readonly time: number;
  /** Of the event, and of each competing event. */
  readonly events: readonly number[];
  /** In its first half, which does not count as at risk in it, and in its second half. */
  readonly censored: readonly [early: number, late: number];
}

interface Probability {
  readonly estimate: number;
  /** On the log-log scale; absent at 0 and 1. */
  readonly interval?: Interval;
}

export interface CurvePoint extends IntervalCounts {
  /** Still followed after `time`. */
  readonly atRisk: number;
  /** Free of all events, with Greenwood's variance. */
  readonly survival: Probability;
  /** Of each event, where events compete. */
  readonly cumulativeIncidence?: readonly Probability[];
}

function probabilityOf(estimate: number, variance: number): Probability {
  const power = Math.exp((normalPercentile * Math.sqrt(variance)) / (estimate * Math.log(estimate)));
  return estimate > 0 && estimate < 1 && variance > 0
    ? { estimate, interval: [estimate ** (1 / power), estimate ** power] }
    : { estimate };
}

interface Step {
  readonly events: readonly number[];
  readonly exposed: number;
  /** The survival at its start. */
  readonly before: number;
}

function greenwoodOf({ events, exposed }: Step): number {
  const ended = sumOver(events);
  return ended < exposed ? ended / (exposed * (exposed - ended)) : 0;
}

/** The variance is by the delta method (Marubini & Valsecchi 1995). */
function incidenceOf(steps: readonly Step[], cause: number): Probability {
  let [later, variance] = [0, 0];
  for (const step of steps.toReversed()) {
    const { events, exposed, before } = step;
    const rise = (before * (events[cause] as number)) / exposed;
    variance += later * later * greenwoodOf(step) + (rise * (before - rise - 2 * later)) / exposed;
    later += rise;
  }
  return probabilityOf(later, variance);
}

/** It ends where nobody is at risk. */
export function lifeTable(rows: number, intervals: readonly IntervalCounts[]): readonly CurvePoint[] {
  const steps: Step[] = [];
  let [atRisk, survival] = [rows, 1];
  return intervals.flatMap((interval) => {
    const { events, censored } = interval;
    const exposed = atRisk - censored[0];
    atRisk = exposed - censored[1] - sumOver(events);
    if (exposed <= 0) return [];
    steps.push({ events, exposed, before: survival });
    survival *= 1 - sumOver(events) / exposed;
    return {
      ...interval,
      atRisk,
      survival: probabilityOf(survival, survival * survival * sumOver(steps, greenwoodOf)),
      ...(events.length > 1 && { cumulativeIncidence: events.map((_, cause) => incidenceOf(steps, cause)) }),
    };
  });
}
