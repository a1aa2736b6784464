import { int, intOf, ints, intsOf } from '../../../onnx/model.ts';
import { fromFront } from '../../rules/rule.ts';
import { listedAxes } from './axes.ts';
import { settled } from './elementwise.ts';
import { onlyFirstIsStacked, type StackingRule, type StackingRules, tableOf } from './rule.ts';

/** The elements stay in their order: whoever stacks gives them their shape. */
const reshaped: StackingRule = (context) => (onlyFirstIsStacked(context) ? [context.input(0)] : undefined);

const transpose: StackingRule = (context) => {
  const rank = context.shape(0).length;
  const order = intsOf(context.node, 'perm') ?? Array.from({ length: rank }, (_, axis) => rank - 1 - axis);
  if (order[0] === 0) return context.again([context.input(0)]);
  return context.again([context.apart(0)], { perm: ints([0, ...order.map((axis) => axis + 1)]) });
};

const concat: StackingRule = (context) => {
  const axis = fromFront(intOf(context.node, 'axis', 0), context.shape(0).length);
  return axis > 0
    ? context.again(context.indices.map(context.stacked))
    : context.again(
        context.indices.map((index) => context.repeated(index)),
        { axis: int(1) },
      );
};

const slice: StackingRule = (context) => {
  const { backward } = context;
  const starts = backward.numbersOf(context.input(1));
  const axes = context.has(3) ? listedAxes(context, 3) : starts?.map((_, axis) => axis);
  if (!axes || !onlyFirstIsStacked(context)) return undefined;
  const shift = axes.includes(0) ? 1 : 0;
  const list = backward.graph.int64s(axes.map((axis) => axis + shift));
  const steps = context.has(4) ? [context.input(4)] : [];
  const x = shift === 1 ? context.apart(0) : context.input(0);
  return context.again([x, context.input(1), context.input(2), list, ...steps]);
};

/** Amounts are listed for all axes, or for those of a list. */
const pad: StackingRule = (context) => {
  const { backward } = context;
  const axes = context.has(3) ? listedAxes(context, 3) : [...context.shape(0).keys()];
  if (!axes || !onlyFirstIsStacked(context)) return undefined;
  const list = backward.graph.int64s(axes.map((axis) => axis + 1));
  return context.again([context.apart(0), context.input(1), context.input(2), list]);
};

const expand: StackingRule = (context) => {
  if (!onlyFirstIsStacked(context)) return undefined;
  const shape = context.outputShape(0);
  return context.again([
    context.apart(0, shape.length),
    context.backward.graph.int64s([context.batch, ...shape]),
  ]);
};

const tile: StackingRule = (context) => {
  const repeats = context.backward.numbersOf(context.input(1));
  return repeats && onlyFirstIsStacked(context)
    ? context.again([context.apart(0), context.backward.graph.int64s([1, ...repeats])])
    : undefined;
};

/** Of the last two axes. */
const triangle: StackingRule = (context) =>
  context.shape(0).length > 2
    ? settled(context)
    : context.again([context.apart(0), ...context.indices.slice(1).map(context.input)]);

/** Operators that move, join, repeat or border elements. */
export const layoutStacking: StackingRules = {
  ...tableOf(reshaped, 'Reshape Flatten Squeeze Unsqueeze'),
  Transpose: transpose,
  Concat: concat,
  Slice: slice,
  Pad: pad,
  Expand: expand,
  Tile: tile,
  Trilu: triangle,
};
