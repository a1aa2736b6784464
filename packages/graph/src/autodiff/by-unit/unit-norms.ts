/**
 * The norm of each unit's gradient, as an upper bound on what the unit adds to the sum. Squares are taken in float64,
 * where no product of float32 values underflows or overflows. The sum itself is float32: where large terms of a gradient
 * cancel, their rounding errors can exceed the gradient, so those count as well.
 */
import { castTo } from '../../onnx/tensor-data.ts';
import type { Backward } from '../backward.ts';
import type { GradientPart } from './gradient-parts.ts';

/** Up to this norm, neither a clipping factor nor a clipped term loses anything that matters to float32's range. */
const normMax = 2 ** 64;
/** Worst-case rounding errors up to this share of a norm do not count, so that ordinary gradients are clipped exactly. */
const roundingShare = 1e-3;

export const sumOf = ({ op }: Backward, values: readonly string[]): string =>
  values.reduce((sum, value) => op('Add', [sum, value]));

/** Float64 norms; infinite where they exceed `normMax` or are no number. */
export function limited({ op, graph }: Backward, norms: string): string {
  const isWithin = op('LessOrEqual', [norms, graph.float64(normMax)]);
  return op('Where', [isWithin, norms, graph.float64(Number.POSITIVE_INFINITY)]);
}

/** float32 [batch]; infinite for a unit that cannot be clipped reliably. */
export function unitNorms(backward: Backward, parts: readonly GradientPart[]): string {
  const { op, graph } = backward;
  const rootOf = (squares: readonly string[]): string => op('Sqrt', [sumOf(backward, squares)]);
  const inFloat32 = (norms: string): string => op('Cast', [limited(backward, norms)], castTo('float32'));
  const measured = rootOf(parts.flatMap(({ squares }) => squares));
  const errors = parts.flatMap(({ squaredErrors }) => squaredErrors);
  if (errors.length === 0) return inFloat32(measured);
  const bound = op('Div', [op('Add', [measured, rootOf(errors)]), graph.float64(1 + roundingShare)]);
  return inFloat32(op('Where', [op('Less', [bound, measured]), measured, bound]));
}
