import { type Attributes, float, floatOf, int, intOf, microsoft, text, textOf } from '../../../onnx/model.ts';
import type { StackingContext, StackingRule, StackingRules } from './rule.ts';

/** op(A)·op(B)·alpha over leading axes, of factors that may be the same for all units. */
function product(context: StackingContext): string {
  const { node, op, backward, batch } = context;
  const [a, b] = [context.shape(0), context.shape(1)];
  const attributes: Attributes = {
    transA: int(intOf(node, 'transA', 0)),
    transB: int(intOf(node, 'transB', 0)),
    alpha: float(floatOf(node, 'alpha', 1)),
  };
  const rank = Math.max(a.length, b.length);
  const isPlain =
    attributes.transA?.value === 0 && attributes.transB?.value === 0 && attributes.alpha?.value === 1;
  const multiply = (left: string, right: string): string =>
    isPlain ? op('MatMul', [left, right]) : op('FusedMatMul', [left, right], attributes, microsoft);
  const isMatrix = b.length === 2 && a.length > 2 && attributes.transA?.value === 0;
  if (!isMatrix || !context.isStacked(0) || !context.isStacked(1))
    return multiply(context.apart(0, rank), context.apart(1, rank));
  const rows = a.slice(0, -1).reduce((count, size) => count * size, 1);
  const left = op('Reshape', [context.input(0), backward.graph.int64s([batch, rows, a.at(-1) ?? 1])]);
  return multiply(left, context.apart(1));
}

const matmul: StackingRule = (context) => {
  const { node } = context;
  const [a, b] = [context.shape(0), context.shape(1)];
  if (a.length < 2 || b.length < 2) return undefined;
  if (intOf(node, 'transBatchA', 0) === 1 || intOf(node, 'transBatchB', 0) === 1) return undefined;
  const output = context.outputShape(0);
  const isRows = !context.isStacked(1) && b.length === 2 && intOf(node, 'transA', 0) === 0;
  const fits = [a, b].every((shape, index) =>
    context.isStacked(index)
      ? shape.length === output.length && shape[0] === output[0]
      : shape.length < output.length || shape[0] === 1,
  );
  return isRows || (output.length > 2 && fits)
    ? context.again([context.input(0), context.input(1)])
    : [product(context)];
};

/** alpha·op(A)·op(B) + beta·C. */
const gemm: StackingRule = (context) => {
  const { node, op, backward } = context;
  const bias = context.shape(2);
  const sharesBias = !context.has(2) || (!context.isStacked(2) && (bias.length < 2 || bias[0] === 1));
  if (context.isStacked(0) && !context.isStacked(1) && sharesBias && intOf(node, 'transA', 0) === 0)
    return context.again([context.input(0), context.input(1), ...(context.has(2) ? [context.input(2)] : [])]);
  const whole = product(context);
  if (!context.has(2)) return [whole];
  const beta = floatOf(node, 'beta', 1);
  const addend = context.apart(2, 2);
  const scaled = beta === 1 ? addend : op('Mul', [addend, backward.number(beta, whole)]);
  return [op('Add', [whole, scaled])];
};

/** The units get a letter of their own in each factor, and the first place in the result. */
const einsum: StackingRule = (context) => {
  const equation = textOf(context.node, 'equation', '').replaceAll(' ', '');
  const [left = '', right] = equation.split('->');
  const unit = [...'abcdefghijklmnopqrstuvwxyz'].find((letter) => !equation.includes(letter));
  if (right === undefined || unit === undefined || equation.includes('...')) return undefined;
  const terms = left.split(',');
  const factors = terms.map((term, index) => (context.isStacked(index) ? `${unit}${term}` : term));
  return context.again(
    terms.map((_, index) => context.apart(index)),
    { equation: text(`${factors.join(',')}->${unit}${right}`) },
  );
};

/** A rotation by cosines and sines; positions, and angles without positions, are listed for each unit. */
const rotation =
  (perUnit: readonly number[]): StackingRule =>
  (context) =>
    context.again(
      context.indices.map((index) =>
        index === 0 || (perUnit.includes(index) && context.has(index) && context.shape(index).length > 1)
          ? context.stacked(index)
          : context.input(index),
      ),
    );

/** ONNX's own reads tables of angles where it is given positions, and else angles of each unit. */
const ownRotation: StackingRule = (context) => rotation(context.has(3) ? [3] : [1, 2])(context);

/** Products of matrices, and of what is written as such. */
export const productStacking: StackingRules = {
  MatMul: matmul,
  'com.microsoft:FusedMatMul': matmul,
  Gemm: gemm,
  Einsum: einsum,
  RotaryEmbedding: ownRotation,
  'com.microsoft:RotaryEmbedding': rotation([1]),
};
