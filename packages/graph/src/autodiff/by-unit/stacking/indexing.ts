import { int, intOf } from '../../../onnx/model.ts';
import { castTo } from '../../../onnx/tensor-data.ts';
import { fromFront } from '../../rules/rule.ts';
import type { StackingRule, StackingRules } from './rule.ts';

/** Rows of a table by stacked indices; or stacked rows by indices that count from the unit's own first row. */
const gather: StackingRule = (context) => {
  const { op, backward, batch } = context;
  const data = context.shape(0);
  const axis = fromFront(intOf(context.node, 'axis', 0), data.length);
  if (!context.isStacked(1))
    return axis > 0
      ? context.again([context.input(0), context.input(1)])
      : context.again([context.apart(0), context.input(1)], { axis: int(1) });
  if (axis !== 0) return undefined;
  if (!context.isStacked(0)) return context.again([context.input(0), context.input(1)]);
  const { graph } = backward;
  const rows = data[0] ?? 1;
  const indices = context.apart(1);
  const wide = backward.typeOf(indices) === 'int64' ? indices : op('Cast', [indices], castTo('int64'));
  const starts = graph.int64s(Array.from({ length: batch }, (_, unit) => unit * rows));
  const firsts = op('Reshape', [starts, graph.int64s([batch, ...context.shape(1).map(() => 1)])]);
  return context.again([context.input(0), op('Add', [op('Mod', [wide, graph.int64(rows)]), firsts])]);
};

const gatherElements: StackingRule = (context) => {
  const axis = fromFront(intOf(context.node, 'axis', 0), context.shape(0).length);
  return axis > 0 && context.shape(0)[0] === context.shape(1)[0]
    ? context.again([context.stacked(0), context.stacked(1)])
    : context.again([context.repeated(0), context.repeated(1)], { axis: int(axis + 1) });
};

const gatherND: StackingRule = (context) =>
  context.again([context.repeated(0), context.repeated(1)], {
    batch_dims: int(intOf(context.node, 'batch_dims', 0) + 1),
  });

const scatterElements: StackingRule = (context) => {
  const axis = fromFront(intOf(context.node, 'axis', 0), context.shape(0).length);
  const inputs = [0, 1, 2].map((index) => context.repeated(index));
  return context.again(inputs, { axis: int(axis + 1) });
};

/** Operators that read or write elements by index. */
export const indexingStacking: StackingRules = {
  Gather: gather,
  GatherElements: gatherElements,
  GatherND: gatherND,
  ScatterElements: scatterElements,
};
