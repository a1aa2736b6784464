import { int, intOf } from '../../../onnx/model.ts';
import { settled } from './elementwise.ts';
import {
  onlyFirstIsStacked,
  type StackingContext,
  type StackingRule,
  type StackingRules,
  tableOf,
} from './rule.ts';

/** Kernels that differ from unit to unit are groups: the units' images are the channels of a single one. */
const convolution: StackingRule = (context) => {
  if (onlyFirstIsStacked(context)) return context.again(context.indices.map(context.input));
  const [images = 1, channels = 1, ...positions] = context.shape(0);
  if (images !== 1) return undefined;
  const { op, backward, batch, node } = context;
  const one = op('Reshape', [context.stacked(0), backward.graph.int64s([1, batch * channels, ...positions])]);
  const kernels = context.indices.slice(1).map(context.stacked);
  return context.again([one, ...kernels], { group: int(batch * intOf(node, 'group', 1)) });
};

/** Sizes, if any are given, begin with the number of images. */
const resize: StackingRule = (context: StackingContext) => {
  const { backward, batch } = context;
  const sizes = context.has(3) ? backward.numbersOf(context.input(3)) : undefined;
  if (!onlyFirstIsStacked(context) || context.node.attributes.axes) return undefined;
  if (!context.has(3)) return context.again(context.indices.map(context.input));
  if (!sizes) return undefined;
  const [first = 1, ...rest] = sizes;
  const all = backward.graph.int64s([batch * first, ...rest]);
  return context.again([context.input(0), context.input(1), context.input(2), all]);
};

/** Operators over images [batch, channels, …]. */
export const imageStacking: StackingRules = {
  ...tableOf(convolution, 'Conv ConvTranspose'),
  ...tableOf(settled, 'AveragePool MaxPool LpPool GlobalAveragePool GlobalMaxPool LRN'),
  ...tableOf(settled, 'DepthToSpace SpaceToDepth'),
  Resize: resize,
};
