/**
 * Cross-validation without further fits across sites, whose differences would be the Hessians of small folds. A site takes
 * one of its own folds out of the pooled score and Hessian, and predicts that fold after one Newton step.
 */
import { addScaled, Cholesky, createRandom } from '@murmuration/base';
import { Likelihood, newtonSumsIn, type Point } from '../queries/likelihood.ts';
import { byPatient, type SiteRows, selected, type Table } from '../queries/variables.ts';
import { folds } from './defaults.ts';

export interface ValidationQuestion extends Point {
  readonly kind: 'validation';
  /** Its lower triangle, by rows. */
  readonly hessian: readonly number[];
}

export interface Prediction {
  readonly row: number;
  /** The log-odds, the label in its unit, or the log hazard ratio. */
  readonly value: number;
  /** Of a Cox model: by the horizon. */
  readonly risk: number;
}

export function crossValidated(
  data: Table,
  rows: SiteRows,
  question: ValidationQuestion,
): readonly Prediction[] {
  const { where, point, hessian, outcome } = question;
  const [mean, unit] = outcome.length === 2 ? [0, 1] : [outcome[1], outcome[2]];
  const some = selected(rows, where);
  const whole = new Likelihood(data, rows, some, question);
  const ofOthers = Float64Array.from([0, ...point.map(() => 0), ...hessian]);
  addScaled(ofOthers, whole.sums(), -1);
  const random = createRandom('folds');
  const ordered = some
    .map((row) => ({ row, stratum: outcome.length === 2 ? whole.outcomeAt(row) : 0, lot: random.uint32() }))
    .sort((one, other) => one.stratum - other.stratum || one.lot - other.lot);
  const patients = byPatient(
    rows,
    ordered.map(({ row }) => row),
  );
  return Array.from({ length: folds }, (_, fold) => {
    const rest = patients.filter((_, at) => at % folds !== fold).flat();
    const vector = new Likelihood(data, rows, rest, question).sums();
    addScaled(vector, ofOthers, 1);
    const { score, matrix } = newtonSumsIn(vector, point.length);
    const step = new Cholesky(matrix).solve(score);
    const refitted = new Likelihood(data, rows, rest, {
      ...question,
      point: point.map((value, at) => value + (step[at] as number)),
    });
    const [offset, hazard] = data.survival
      ? [0, refitted.baselineHazard(data.survival.horizon)]
      : [refitted.offset(0.5), 0];
    return patients
      .filter((_, at) => at % folds === fold)
      .flat()
      .map((row) => {
        const value = mean + unit * (offset + refitted.predictorAt(row));
        // biome-ignore lint/plugin: enters only this site's own answer
        return { row, value, risk: hazard && -Math.expm1(-hazard * Math.exp(value)) };
      });
  }).flat();
}
