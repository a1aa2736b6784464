import { type Prediction, ScoreSums, type SiteRows, type Table, variablesOf } from '@murmuration/secure';
import { addSurvival } from './summed-survival.ts';

/** A site's vector for the cross-validated predictions of a regression. A Cox model has no loss. */
export function scorePredictions(
  data: Table,
  rows: SiteRows,
  predictions: readonly Prediction[],
): BigInt64Array {
  const [sums, { label, survival }] = [new ScoreSums(data), data];
  for (const { row, value } of predictions) {
    const [target, patient] = [rows.valueAt(0, row), [rows.patients?.[row]]];
    if (survival) sums.add([target], 0, undefined, patient);
    else if ('classes' in label)
      sums.add([target], Math.log1p(Math.exp(target ? -value : value)), Float32Array.of(0, value), patient);
    else {
      const scaled = (each: number): number => (each - label.center) / label.scale;
      sums.add(
        [scaled(target)],
        (scaled(target) - scaled(value)) ** 2,
        Float32Array.of(scaled(value)),
        patient,
      );
    }
  }
  if (!survival) return sums.answer();
  const duration = variablesOf(data).length - 1;
  const followed = predictions.map(({ row, value, risk }) => ({
    time: rows.valueAt(duration, row),
    hasEvent: rows.valueAt(0, row) === 1,
    score: value,
    risk,
    patient: rows.patients?.[row],
  }));
  addSurvival(sums, followed, survival.horizon);
  return sums.answer();
}
