/** Newton's method from 0, as a generator that yields queries and receives their sums. Every peer replays it. */
import { Cholesky, dot, type Triangle } from './cholesky.ts';
import type { Cohort } from './cohort.ts';
import { convergedDecrement, newtonStepsMax, separatedDecrement } from './defaults.ts';
import type { Coding } from './design.ts';
import { bitsFor } from './fixed-point.ts';
import { type RegressionQuery, readNewtonSums } from './newton-sums.ts';

export interface Fit extends Pick<RegressionQuery, 'outcome' | 'terms' | 'point'> {
  readonly hessian: Cholesky;
  /** With separation: the Hessian of the step before. */
  readonly earlier?: Cholesky | undefined;
  readonly squares: number;
  /** Where patients have several rows. */
  readonly patients?: Triangle;
}

/** With separation, each step multiplies the variance along an infinite direction by e. */
export const diverges = (
  { hessian, earlier }: Pick<Fit, 'hessian' | 'earlier'>,
  contrast: Float64Array,
): boolean =>
  earlier !== undefined &&
  dot(contrast, hessian.solve(contrast)) > 1.5 * dot(contrast, earlier.solve(contrast));

export type Asking<Result> = Generator<RegressionQuery, Result, BigInt64Array>;

/** Without a `fit` if it has not converged. */
export function* newton(
  { rows }: Cohort,
  outcome: Coding,
  all: readonly Coding[],
): Asking<{ readonly steps: number; readonly fit?: Fit }> {
  const isLinear = outcome.length === 3;
  let [terms, point] = [all, [0, ...all.map(() => 0)]];
  let earlier: Cholesky | undefined;
  let separated: Fit | undefined;
  for (let steps = 1; ; steps++) {
    const query = {
      kind: 'regression',
      outcome,
      terms,
      point,
      matrix: 'hessian',
      bits: bitsFor(rows),
    } as const;
    const { squares, score, matrix } = readNewtonSums(query, yield query);
    const hessian = new Cholesky(matrix);
    const { dependent } = hessian;
    const step = hessian.solve(score);
    point = point.map((value, at) => value + (step[at] as number));
    const isSingular = steps > 1 ? dependent.length > 0 : dependent.includes(0);
    if (isSingular || !point.every(Number.isFinite)) return { steps, ...(separated && { fit: separated }) };
    if (steps === 1) {
      terms = terms.filter((_, at) => !dependent.includes(at + 1));
      point = point.filter((_, at) => !dependent.includes(at));
      continue;
    }
    const fit = { outcome, terms, point, hessian, squares };
    const decrement = dot(score, step);
    if (isLinear || decrement < convergedDecrement) return { steps, fit };
    separated = decrement < 1 && diverges({ hessian, earlier }, score) ? { ...fit, earlier } : undefined;
    if (steps === newtonStepsMax || (separated && decrement < separatedDecrement))
      return { steps, ...(separated && { fit: separated }) };
    earlier = hessian;
  }
}

/** One more sum, where patients have several rows. */
export function* withPatients({ rows, patients }: Cohort, fit: Fit): Asking<Fit> {
  if (patients === rows) return fit;
  const { outcome, terms, point } = fit;
  const query = {
    kind: 'regression',
    outcome,
    terms,
    point,
    matrix: 'patients',
    bits: bitsFor(rows * rows),
  } as const;
  return { ...fit, patients: readNewtonSums(query, yield query).matrix };
}
