/** The vector of one Newton step: the sum of squared residuals, the score, and a symmetric matrix. */
import type { Scaling } from '@murmuration/base/internal';
import { dot, type Triangle, triangleIn, triangleSize } from './cholesky.ts';
import { type Coding, familyOf, possibleTermsOf } from './design.ts';
import { addAt, fromFixedPoint, toFixedPoint } from './fixed-point.ts';
import { type SiteRows, scaled, type Table, variablesOf } from './variables.ts';

export interface RegressionQuery {
  readonly kind: 'regression';
  readonly outcome: Coding;
  readonly terms: readonly Coding[];
  /** The intercept, and a coefficient for each term. */
  readonly point: readonly number[];
  /** `patients`: the outer products of each patient's score, for cluster-robust standard errors. */
  readonly matrix: 'hessian' | 'patients';
  /** Fractional bits. Terms are standardized, so the cohort's size bounds every total. */
  readonly bits: number;
}

export interface NewtonSums {
  readonly squares: number;
  readonly score: Float64Array;
  readonly matrix: Triangle;
}

export const regressionLengthOf = (data: Table): number => triangleSize(possibleTermsOf(data) + 1);

const partsOf = (vector: Float64Array, size: number): NewtonSums => ({
  squares: vector[0] as number,
  score: vector.subarray(1, 1 + size),
  matrix: triangleIn(vector.subarray(1 + size), size),
});

export const readNewtonSums = ({ point, bits }: RegressionQuery, sum: BigInt64Array): NewtonSums =>
  partsOf(fromFixedPoint(sum, bits), point.length);

function readerOf(data: Table, rows: SiteRows, coding: Coding): (row: number) => number {
  if (coding.length === 2)
    return (row) => Number(Object.is(rows.valueAt(coding[0], row), coding[1] ?? Number.NaN));
  const [variable, mean, std] = coding;
  const scaling = variablesOf(data)[variable] as Scaling;
  return (row) =>
    (scaling.center - mean + scaling.scale * scaled(rows.valueAt(variable, row), scaling)) / std || 0;
}

function addScaled(target: Float64Array, x: Float64Array, factor: number): void {
  if (factor === 0) return;
  for (let at = 0; at < target.length; at++) (target[at] as number) += factor * (x[at] as number);
}

function addOuter(matrix: Triangle, x: Float64Array, weight: number): void {
  for (const row of matrix) addScaled(row, x, weight * (x[row.length - 1] as number));
}

export function answerRegression(data: Table, rows: SiteRows, query: RegressionQuery): BigInt64Array {
  const { point } = query;
  const vector = new Float64Array(regressionLengthOf(data));
  const { score, matrix } = partsOf(vector, point.length);
  const isLinear = familyOf(data) === 'linear';
  const outcome = readerOf(data, rows, query.outcome);
  const terms = [() => 1, ...query.terms.map((coding) => readerOf(data, rows, coding))];
  const x = new Float64Array(point.length);

  /** Leaves the row's terms in `x`, and returns its weight in the Hessian. */
  function addScore(target: Float64Array, row: number): number {
    for (const [at, term] of terms.entries()) x[at] = term(row);
    const mean = isLinear ? dot(x, point) : 1 / (1 + Math.exp(-dot(x, point)));
    const residual = outcome(row) - mean;
    if (isLinear) addAt(vector, 0, residual * residual);
    addScaled(target, x, residual);
    return isLinear ? 1 : mean * (1 - mean);
  }

  const all = Array(rows.count).keys();
  if (query.matrix === 'hessian') for (const row of all) addOuter(matrix, x, addScore(score, row));
  else
    for (const own of Map.groupBy(all, (row) => rows.patients?.[row] ?? row).values()) {
      const ofPatient = new Float64Array(point.length);
      for (const row of own) addScore(ofPatient, row);
      addOuter(matrix, ofPatient, 1);
    }
  return toFixedPoint(vector, query.bits);
}
