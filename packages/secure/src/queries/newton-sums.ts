/** The vector of one Newton step: the loss, the score, and a symmetric matrix. */

import { quadraticForm, triangleSize } from '@murmuration/base';
import { type Asking, ask } from './asking.ts';
import { possibleTermsOf } from './design.ts';
import { toFixedPoint } from './fixed-point.ts';
import { Likelihood, type NewtonSums, newtonSumsIn, type Point } from './likelihood.ts';
import { type SiteRows, selected, type Table } from './variables.ts';

export interface RegressionQuestion extends Point {
  readonly kind: 'regression';
  /** `patients`: the outer products of each patient's score, for cluster-robust standard errors. */
  readonly matrix: 'hessian' | 'patients';
  /** Fractional bits. Terms are standardized, so the cohort's size bounds every total. */
  readonly bits: number;
  /** Each row's weight in the Hessian is rounded to so many bits after its first. */
  readonly weightBits?: number;
  /** The answer is only the matrix's quadratic form in each of these. */
  readonly directions?: readonly (readonly number[])[];
}

const lengthOf = (data: Table, { point }: Point): number =>
  triangleSize((data.study ? point.length : possibleTermsOf(data)) + 1);

export function* askNewtonSums(data: Table, question: RegressionQuestion): Asking<NewtonSums> {
  return newtonSumsIn(yield* ask(question, lengthOf(data, question), question.bits), question.point.length);
}

export function answerRegression(data: Table, rows: SiteRows, question: RegressionQuestion): BigInt64Array {
  const { where, point, directions, weightBits, bits } = question;
  const vector = new Float64Array(lengthOf(data, question));
  vector.set(new Likelihood(data, rows, selected(rows, where), question).sums(question.matrix, weightBits));
  const { matrix } = newtonSumsIn(vector, point.length);
  return toFixedPoint(directions?.map((direction) => quadraticForm(matrix, direction)) ?? vector, bits);
}
