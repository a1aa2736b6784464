/** Newton's method from 0, with step halving. */

import { Cholesky, dot, type Triangle } from '@murmuration/base';
import type { Asking } from './asking.ts';
import { blurring, convergedDecrement, newtonStepsMax, separatedDecrement } from './defaults.ts';
import { bitsFor } from './fixed-point.ts';
import type { Model, Point } from './likelihood.ts';
import { askNewtonSums } from './newton-sums.ts';
import type { Table } from './variables.ts';

export interface Fit {
  readonly model: Point;
  readonly matrix: Triangle;
  readonly hessian: Cholesky;
  /** With separation: the Hessian of the step before. */
  readonly earlier?: Cholesky | undefined;
  readonly loss: number;
}

/** With separation, each step multiplies the variance along an infinite direction by e. */
export const diverges = (
  { hessian, earlier }: Pick<Fit, 'hessian' | 'earlier'>,
  contrast: Float64Array,
): boolean =>
  earlier !== undefined &&
  dot(contrast, hessian.solve(contrast)) > 1.5 * dot(contrast, earlier.solve(contrast));

/** Without a `fit` if it has not converged. Rounded weights slow the steps a little, and do not move their limit. */
export function* newton(
  data: Table,
  model: Model,
  { rows, isBlurred }: { readonly rows: number; readonly isBlurred: boolean },
): Asking<{ readonly steps: number; readonly fit?: Fit | undefined }> {
  const isLinear = model.outcome.length > 2;
  const asked = {
    kind: 'regression',
    matrix: 'hessian',
    bits: bitsFor(model.bySite ? 1_024 * rows : rows),
  } as const;
  let [terms, point] = [model.terms, [0, ...model.terms.map(() => 0)]];
  let last = { point, loss: Infinity, decrement: Infinity };
  let earlier: Cholesky | undefined;
  let separated: Fit | undefined;
  for (let steps = 1; steps <= newtonStepsMax; steps++) {
    const weightBits = last.decrement < blurring.decrement ? blurring.lastBits : blurring.firstBits;
    const question = { ...asked, ...model, terms, point, ...(isBlurred && { weightBits }) };
    const { loss, score, matrix } = yield* askNewtonSums(data, question);
    if (!isLinear && loss > last.loss + 1e-3) {
      point = point.map((value, at) => (value + (last.point[at] as number)) / 2);
      continue;
    }
    const hessian = new Cholesky(matrix);
    const { dependent } = hessian;
    const step = hessian.solve(score);
    const decrement = dot(score, step);
    last = { point, loss, decrement };
    point = point.map((value, at) => value + (step[at] as number));
    const isSingular = steps > 1 ? dependent.length > 0 : dependent.includes(0);
    if (isSingular || !point.every(Number.isFinite)) return { steps, fit: separated };
    if (steps === 1) {
      terms = terms.filter((_, at) => !dependent.includes(at + 1));
      point = point.filter((_, at) => !dependent.includes(at));
      continue;
    }
    const fit = { model: { ...model, terms, point }, matrix, hessian, loss };
    if (isLinear || decrement < convergedDecrement) return { steps, fit };
    separated = decrement < 1 && diverges({ hessian, earlier }, score) ? { ...fit, earlier } : undefined;
    if (separated && decrement < separatedDecrement) return { steps, fit: separated };
    earlier = hessian;
  }
  return { steps: newtonStepsMax, fit: separated };
}
