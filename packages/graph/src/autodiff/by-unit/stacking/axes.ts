import { int, intOf } from '../../../onnx/model.ts';
import { fromFront } from '../../rules/rule.ts';
import {
  onlyFirstIsStacked,
  type StackingContext,
  type StackingRule,
  type StackingRules,
  tableOf,
} from './rule.ts';

/** With an attribute `axis`: the first one is no longer the first where the units are apart. */
export const alongAxis =
  (otherwise: number): StackingRule =>
  (context) => {
    if (!onlyFirstIsStacked(context)) return undefined;
    const axis = fromFront(intOf(context.node, 'axis', otherwise), context.shape(0).length);
    const others = context.indices.slice(1).map(context.input);
    return axis > 0
      ? context.again([context.input(0), ...others])
      : context.again([context.apart(0), ...others], { axis: int(1) });
  };

/** Axes that an input lists, counted from the front; none where they are not known. */
export function listedAxes(context: StackingContext, index: number): readonly number[] | undefined {
  const rank = context.shape(0).length;
  return context.backward.numbersOf(context.input(index))?.map((axis) => fromFront(axis, rank));
}

const reduction: StackingRule = (context) => {
  const { node, backward } = context;
  const given = context.has(1) ? listedAxes(context, 1) : [];
  const rank = context.shape(0).length;
  if (!given || !onlyFirstIsStacked(context)) return undefined;
  if (rank === 0 || (given.length === 0 && intOf(node, 'noop_with_empty_axes', 0) === 1)) return undefined;
  const axes = given.length > 0 ? given : [...context.shape(0).keys()];
  return axes.includes(0)
    ? context.again([context.apart(0), backward.graph.int64s(axes.map((axis) => axis + 1))])
    : context.again([context.input(0), backward.graph.int64s(axes)]);
};

/** A running sum; its axis is an input. */
const cumulativeSum: StackingRule = (context) => {
  const [axis] = listedAxes(context, 1) ?? [];
  if (axis === undefined || !onlyFirstIsStacked(context)) return undefined;
  return axis > 0
    ? context.again([context.input(0), context.input(1)])
    : context.again([context.apart(0), context.backward.graph.int64(1)]);
};

/** Operators along axes, each unit by itself. */
export const axisStacking: StackingRules = {
  ...tableOf(alongAxis(-1), 'Softmax LogSoftmax LpNormalization TopK'),
  ...tableOf(alongAxis(0), 'Split ArgMax ArgMin'),
  ...tableOf(reduction, 'ReduceSum ReduceMean ReduceMax ReduceMin ReduceProd ReduceSumSquare'),
  ...tableOf(reduction, 'ReduceL1 ReduceL2 ReduceLogSum ReduceLogSumExp'),
  CumSum: cumulativeSum,
};
