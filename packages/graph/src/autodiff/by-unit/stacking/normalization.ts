import { int, intOf } from '../../../onnx/model.ts';
import { trainsOnBatch } from '../../rules/batch-normalization.ts';
import { fromFront } from '../../rules/rule.ts';
import { onlyFirstIsStacked, type StackingContext, type StackingRule, type StackingRules } from './rule.ts';

const [x, gain, bias] = [0, 1, 2] as const;

/** A number in the shape of an input of one unit. */
function filled({ op, backward, shape, input }: StackingContext, value: number, like: number): string {
  return op('Expand', [backward.number(value, input(like)), backward.graph.int64s(shape(like))]);
}

/**
 * Gain and bias that differ from unit to unit are applied behind a normalization without any; `shaped` gives them the
 * shape in which they meet it.
 */
function appliedBehind(
  context: StackingContext,
  normal: string,
  shaped: (index: number) => string,
): readonly string[] {
  const { op } = context;
  const scaled = op('Mul', [normal, shaped(gain)]);
  return [context.has(bias) ? op('Add', [scaled, shaped(bias)]) : scaled];
}

/** Over the last axes, which gain and bias have, too. */
const layer: StackingRule = (context) => {
  const rank = context.shape(x).length;
  const axis = fromFront(intOf(context.node, 'axis', -1), rank);
  const others = context.indices.slice(1).map(context.input);
  if (onlyFirstIsStacked(context) && axis > 0) return context.again([context.input(x), ...others]);
  if (onlyFirstIsStacked(context)) return context.again([context.apart(x), ...others], { axis: int(1) });
  const [normal = ''] = context.again([context.repeated(x), filled(context, 1, gain)], {
    axis: int(axis + 1),
  });
  return appliedBehind(context, normal, (index) => context.apart(index, rank));
};

/** Of each channel, which is the second axis; what else the operator reads is the same for all units. */
const channels: StackingRule = (context) => {
  if (trainsOnBatch(context.node)) return undefined;
  const others = context.indices.slice(3);
  if (others.some(context.isStacked)) return undefined;
  if (onlyFirstIsStacked(context)) return context.again(context.indices.map(context.input));
  const { op, backward, batch } = context;
  const [normal = ''] = context.again([
    context.stacked(x),
    filled(context, 1, gain),
    filled(context, 0, bias),
    ...others.map(context.input),
  ]);
  const [first = 1, count = 1, ...positions] = context.shape(x);
  const apart = op('Reshape', [normal, backward.graph.int64s([batch, first, count, ...positions])]);
  const shape = backward.graph.int64s([batch, 1, count, ...positions.map(() => 1)]);
  return appliedBehind(context, apart, (index) => op('Reshape', [context.stacked(index), shape]));
};

/** Normalizations by statistics that belong to one sample, or to none. */
export const normalizationStacking: StackingRules = {
  LayerNormalization: layer,
  RMSNormalization: layer,
  SimplifiedLayerNormalization: layer,
  BatchNormalization: channels,
  InstanceNormalization: channels,
  GroupNormalization: channels,
};
