import { onlyFirstIsStacked, type StackingRule, type StackingRules, tableOf } from './rule.ts';

/** With broadcasting: as it is where stacked inputs are as long as the output, else with the units apart. */
const broadcast: StackingRule = (context) => {
  const output = context.outputShape(0);
  const fits = context.indices.every((index) => {
    const shape = context.shape(index);
    if (!context.has(index) || output.length === 0) return true;
    const isLong = shape.length === output.length && shape[0] === output[0];
    return context.isStacked(index) ? isLong : shape.length < output.length || shape[0] === 1;
  });
  return context.again(
    context.indices.map((index) => (fits ? context.input(index) : context.apart(index, output.length))),
  );
};

/** Element by element of the first input, for which all others are settings. */
export const settled: StackingRule = (context) =>
  onlyFirstIsStacked(context) ? context.again(context.indices.map(context.input)) : undefined;

/** Takes no more than a type from its second input. */
const castLike: StackingRule = (context) =>
  context.isStacked(0) ? context.again([context.input(0), context.input(1)]) : undefined;

/** Whether it drops anything is a constant, as it is wherever masks are no inputs. */
const dropout: StackingRule = (context) => {
  const training = context.has(2) ? context.backward.constantOf(context.input(2))?.data[0] : 0;
  return Number(training ?? 1) === 0 ? settled(context) : undefined;
};

/** Operators that work on each element by itself. */
export const elementwiseStacking: StackingRules = {
  ...tableOf(broadcast, 'Add Sub Mul Div Pow Mod Sum Mean Max Min Where PRelu And Or Xor'),
  ...tableOf(broadcast, 'Equal Greater GreaterOrEqual Less LessOrEqual'),
  ...tableOf(settled, 'Identity Neg Abs Sqrt Reciprocal Exp Log Erf Not IsNaN IsInf Cast Clip'),
  ...tableOf(settled, 'Sin Cos Tan Asin Acos Atan Sinh Cosh Asinh Acosh Atanh Floor Ceil Round Sign'),
  ...tableOf(settled, 'Relu LeakyRelu ThresholdedRelu Elu Selu Celu Gelu Sigmoid HardSigmoid HardSwish'),
  ...tableOf(settled, 'Mish Softplus Softsign Tanh Shrink com.microsoft:QuickGelu'),
  CastLike: castLike,
  Dropout: dropout,
};
