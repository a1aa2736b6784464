import type { Scaling } from '@murmuration/base';
import { cellMinOf, type ScoreSums, type SummedSettings, scoredClassesOf } from '@murmuration/secure';
import { summedRowsMax } from '../defaults.ts';
import { ClassificationTally } from '../metrics/classification-tally.ts';
import type { Classification, Regression } from '../metrics/metrics.ts';
import type { Metrics } from '../metrics/metrics-tally.ts';
import { rocAuc } from '../metrics/roc-auc.ts';
import { summedCalibration } from './summed-calibration.ts';
import { summedSurvival } from './summed-survival.ts';

export interface SummedMetrics extends Metrics {
  /** The validation rows of the sites that have enough of them. */
  readonly measured: number;
  /** `null` if the model has diverged, or there are no rows. */
  readonly loss: number | null;
}

/** Each index as often as it was counted. */
const repeated = (counts: Float64Array): readonly number[] =>
  [...counts].flatMap((count, index) => Array<number>(count).fill(index));

function ofTwoClasses(
  classes: readonly string[],
  sums: ScoreSums,
  cellMin: number,
): Classification | undefined {
  const tally = new ClassificationTally(classes);
  for (const [target, histogram] of sums.histograms.flat().entries())
    for (const bin of repeated(histogram)) tally.add(Float32Array.of(0, sums.logitAt(bin)), target);
  const result = tally.result();
  const roc = result?.curves?.filter(({ kind }) => kind === 'roc') ?? [];
  const brier = (sums.moments[0] as number) / (sums.totals[0] as number);
  return result && { ...result, brier, curves: [...roc, ...summedCalibration(sums, cellMin)] };
}

function ofManyClasses(classes: readonly string[], sums: ScoreSums, rows: number): Classification {
  const tally = new ClassificationTally(classes, 0);
  const zeros = new Float32Array(classes.length);
  for (const cell of repeated(sums.confusion))
    tally.add(zeros.with(cell % classes.length, 1), Math.floor(cell / classes.length));
  const aucs = sums.histograms
    .map(([others, own]) => {
      const negatives = repeated(others);
      const bins = negatives.concat(repeated(own));
      return rocAuc(
        bins.map((_, row) => Number(row >= negatives.length)),
        1,
        (row) => bins[row] as number,
      ).value;
    })
    .filter(Number.isFinite);
  const { aucOmitted, ...counted } = tally.result() as Classification;
  return {
    ...counted,
    brier: (sums.moments[0] as number) / rows,
    ...(aucs.length > 0
      ? { auc: aucs.reduce((sum, auc) => sum + auc) / aucs.length }
      : { aucOmitted: 'one-class' }),
  };
}

function ofNumbers({ center, scale }: Scaling, { moments }: ScoreSums, rows: number): Regression {
  const [mse = 0, mae = 0, predicted = 0, observed = 0, predictedSquare = 0, observedSquare = 0] =
    moments.map((sum) => sum / rows);
  const covariance = (predictedSquare + observedSquare - mse) / 2 - predicted * observed;
  const [ofPredicted, ofObserved] = [predictedSquare - predicted ** 2, observedSquare - observed ** 2];
  const exceedsRounding = (variance: number): boolean => variance * rows > 1e-5;
  return {
    rmse: scale * Math.sqrt(mse),
    mae: scale * mae,
    r2: exceedsRounding(ofObserved) ? 1 - mse / ofObserved : Number(mse === 0),
    calibrationSlope: exceedsRounding(ofPredicted) ? covariance / ofPredicted : null,
    calibrationIntercept: scale * (observed - predicted),
    meanPredicted: center + scale * predicted,
    meanObserved: center + scale * observed,
  };
}

/** A site may have falsified them. */
const areCountsOf = (rows: number, counts: readonly number[]): boolean =>
  counts.every((count) => Number.isInteger(count) && count >= 0) &&
  counts.reduce((sum, count) => sum + count) === rows;

export function summedMetrics(data: SummedSettings, sums: ScoreSums): SummedMetrics {
  const [measured = 0, loss = 0, diverged = 0] = sums.totals;
  if (diverged > 0 || measured < 1) return { measured, loss: null };
  const totals = { measured, loss: loss / measured };
  if (data.kind === 'table' && 'scale' in data.label && sums.moments.some(Boolean))
    return { ...totals, regression: ofNumbers(data.label, sums, measured) };
  if (data.kind === 'table' && data.survival && data.study)
    return { ...totals, survival: summedSurvival(sums, data.survival.horizon, cellMinOf(data)) };
  const classes = scoredClassesOf(data);
  if (classes.length === 0) return totals;
  const tables = [[...sums.confusion], ...sums.histograms.map(([others, own]) => [...others, ...own])];
  if (measured > summedRowsMax || !tables.every((counts) => areCountsOf(measured, counts))) return totals;
  const classification =
    classes.length === 2
      ? ofTwoClasses(classes, sums, cellMinOf(data))
      : ofManyClasses(classes, sums, measured);
  return { ...totals, ...(classification && { classification }) };
}
