/** Settings that were attributes once and are inputs now. */
import { floatOf, int, intOf, ints, intsOf, type Node } from '../model.ts';
import { type Change, type ChangeContext, withAttributes, withInput } from './change.ts';

/** An attribute's value as a constant; a single integer is a list of one. */
function constantFrom(node: Node, name: string, context: ChangeContext): string | undefined {
  const attribute = node.attributes[name];
  switch (attribute?.kind) {
    case 'ints':
      return context.int64s(attribute.value);
    case 'int':
      return context.int64s([attribute.value]);
    case 'floats':
      return context.float32s(attribute.value);
    default:
      return undefined;
  }
}

/** Attributes by the index of the input that takes their place. */
const moved = (since: number, names: Readonly<Record<string, number>>): Change => ({
  since,
  apply: (node, context) => {
    let changed = withAttributes(node, Object.keys(names));
    for (const [name, index] of Object.entries(names)) {
      const value = constantFrom(node, name, context);
      if (value !== undefined) changed = withInput(changed, index, value);
    }
    return changed;
  },
});

/** An empty list of axes meant all of them, as no list does. */
const reducedAxes = (since: number): Change => {
  const { apply } = moved(since, { axes: 1 });
  return {
    since,
    apply: (node, context) =>
      intsOf(node, 'axes')?.length === 0 ? withAttributes(node, ['axes']) : apply(node, context),
  };
};

const slice: Change = {
  since: 10,
  apply: (node, context) => {
    const axes = node.attributes.axes ?? ints([...(intsOf(node, 'starts') ?? []).keys()]);
    const whole = { ...node, attributes: { ...node.attributes, axes } };
    return moved(10, { starts: 1, ends: 2, axes: 3 }).apply(whole, context);
  },
};

/** A constant of the type of another value: float32 where that is known to be the type. */
export function scalarLike(context: ChangeContext, value: number, like: string): string {
  const constant = context.float32s([value], []);
  return context.known(like)?.type === 'float32' ? constant : context.op('CastLike', [constant, like]);
}

const pad: Change = {
  since: 11,
  late: true,
  apply: (node, context) => {
    const value = floatOf(node, 'value', 0);
    const changed = moved(11, { pads: 1 }).apply(withAttributes(node, ['value']), context);
    return value === 0 ? changed : withInput(changed, 2, scalarLike(context, value, node.inputs[0] ?? ''));
  },
};

const clip: Change = {
  since: 11,
  late: true,
  apply: (node, context) => {
    let changed = withAttributes(node, ['min', 'max']);
    for (const [name, index] of Object.entries({ min: 1, max: 2 })) {
      const bound = node.attributes[name];
      if (bound?.kind === 'float')
        changed = withInput(changed, index, scalarLike(context, bound.value, node.inputs[0] ?? ''));
    }
    return changed;
  },
};

const splitInto: Change = {
  since: 18,
  apply: (node) =>
    node.inputs[1] ? node : withAttributes(node, [], { num_outputs: int(node.outputs.length) }),
};

const fourierAxis: Change = {
  since: 20,
  apply: (node, context) =>
    withInput(withAttributes(node, ['axis']), 2, context.int64s([intOf(node, 'axis', 1)], [])),
};

const reductions = [
  ...['ReduceL1', 'ReduceL2', 'ReduceLogSum', 'ReduceLogSumExp', 'ReduceMax'],
  ...['ReduceMean', 'ReduceMin', 'ReduceProd', 'ReduceSumSquare'],
];

/** Operators with settings that became inputs. */
export const movedAttributes: Readonly<Record<string, readonly Change[]>> = {
  ...Object.fromEntries(reductions.map((operator) => [operator, [reducedAxes(18)]])),
  ReduceSum: [reducedAxes(13)],
  Squeeze: [reducedAxes(13)],
  Unsqueeze: [moved(13, { axes: 1 })],
  Split: [moved(13, { split: 1 }), splitInto],
  Slice: [slice],
  TopK: [moved(10, { k: 1 })],
  Pad: [pad],
  Clip: [clip],
  DFT: [fourierAxis],
};
