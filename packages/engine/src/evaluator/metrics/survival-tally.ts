import type { SettingsOf } from '@murmuration/base';
import type { Uncertainty } from '@murmuration/base/metrics';
import type { EvaluationBatch, Inputs } from '@murmuration/datasets';
import { calibrationCurves } from './calibration-curve.ts';
import { concordance } from './concordance.ts';
import { type OfRow, Sample, sigmoid } from './estimates.ts';
import { type FollowUp, kaplanMeier } from './kaplan-meier.ts';

/** Metrics of a survival model. `null` stands for an undefined value. */
export interface Survival extends Uncertainty {
  /** Harrell's C, as lifelines defines it. */
  readonly concordance: number | null;
  /** The time by which risks are measured. */
  readonly horizon: number;
  /** Weighted by the inverse probability of censoring (Graf et al. 1999). */
  readonly brier: number | null;
  readonly meanPredicted: number;
  /** The Kaplan–Meier estimate. */
  readonly meanObserved: number | null;
  /** Censored rows, and events. */
  readonly support: readonly number[];
  /** Rows with an event by the horizon, those censored before it, and the rest. */
  readonly atHorizon: Readonly<Record<'events' | 'censored' | 'atRisk', number>>;
}

/** From the log-odds of each interval's hazard to the risk by its end. */
export function risksOf(logits: ArrayLike<number>): readonly number[] {
  let risk = 0;
  return Array.from(logits, (logit) => {
    risk += (1 - risk) * sigmoid(logit);
    return risk;
  });
}

type Settings = Pick<NonNullable<SettingsOf<'table'>['survival']>, 'times' | 'horizon'>;
type Row = FollowUp & { readonly score: number };

export class SurvivalTally {
  readonly #settings: Settings;
  readonly #sample = new Sample();
  readonly #rows: Row[] = [];

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  add(logits: Float32Array, { targets, durations }: Inputs, groups?: EvaluationBatch['groups']): void {
    const { times, horizon } = this.#settings;
    for (let row = 0; row * times.length < logits.length; row++) {
      const risks = risksOf(logits.subarray(row * times.length, (row + 1) * times.length));
      const score = risks[times.indexOf(horizon)] as number;
      this.#rows.push({ time: Number(durations?.data[row]), hasEvent: targets?.data[row] === 1n, score });
      this.#sample.add(groups?.[row]);
    }
  }

  metrics(): { readonly survival?: Survival } {
    const [sample, rows, { horizon }] = [this.#sample, this.#rows, this.#settings];
    if (rows.length === 0) return {};
    // Durations are float32.
    const end = Math.fround(horizon);
    const at = (row: number): Row => rows[row] as Row;
    const risk: OfRow = (row) => at(row).score;
    const observed = kaplanMeier(rows, end);
    const { reachesHorizon, weight } = observed;
    const error: OfRow = (row) => Number(at(row).hasEvent && at(row).time <= end) - risk(row);
    const events = sample.sum((row) => Number(at(row).hasEvent));
    const early = rows.filter(({ hasEvent, time }) => hasEvent && time <= end).length;
    const censored = rows.filter(({ hasEvent, time }) => !hasEvent && time < end).length;
    const curves = calibrationCurves('risk', sample, risk, (group, rowOf) =>
      kaplanMeier(
        Array.from({ length: group.rows }, (_, index) => at(rowOf(index))),
        end,
      ),
    );
    const estimates = sample.summarize({
      concordance: concordance(rows),
      brier: reachesHorizon ? sample.mean((row) => weight(row) * error(row) ** 2, 'logit') : undefined,
      meanPredicted: sample.mean(risk, 'logit'),
      meanObserved: reachesHorizon ? observed : undefined,
    });
    return {
      survival: {
        ...estimates,
        horizon,
        support: [rows.length - events, events],
        atHorizon: { events: early, censored, atRisk: rows.length - early - censored },
        ...(reachesHorizon && { curves }),
      },
    };
  }
}
