import { intOf, type Model, type Node, tensorOf } from '../../onnx/model.ts';
import { constantsFor, rewrittenModel } from '../passes/pass.ts';
import { expressionsOf } from '../passes/pattern.ts';

/**
 * Where element `index` of a sequence that was split along an axis begins and ends: all parts but the last have the
 * same length, or each has its own.
 */
function limitsOf(lengths: readonly number[], isList: boolean, index: number): readonly number[] | undefined {
  const [length = 0] = lengths;
  if (index < 0 || (isList && index >= lengths.length)) return undefined;
  if (!isList) return [index * length, (index + 1) * length];
  const start = lengths.slice(0, index).reduce((sum, each) => sum + each, 0);
  return [start, start + (lengths[index] ?? 0)];
}

/**
 * Puts slices in the place of elements that are taken out of a split sequence, as PyTorch's dynamo exporter writes
 * chunks: everything behind this reads tensors only.
 */
export function unpackSequences(model: Model): Model {
  const { graph } = model;
  if (!graph.nodes.some(({ operator }) => operator === 'SplitToSequence')) return model;
  const { producerOf, tensorOf: initializerOf } = expressionsOf(model);
  const constantOf = (value: string) => {
    const node = producerOf(value);
    return node?.operator === 'Constant' ? tensorOf(node, 'value') : initializerOf(value);
  };
  const builder = constantsFor(model);
  const sliced = (node: Node): Node => {
    const [sequence = '', position = ''] = node.inputs;
    const split = node.operator === 'SequenceAt' ? producerOf(sequence) : undefined;
    const [x = '', lengths = ''] = split?.inputs ?? [];
    const [parts, index] = [constantOf(lengths), constantOf(position)];
    if (split?.operator !== 'SplitToSequence' || !parts || !index) return node;
    const limits = limitsOf(Array.from(parts.data, Number), parts.shape.length === 1, Number(index.data[0]));
    if (!limits) return node;
    const lists = [...limits, intOf(split, 'axis', 0)].map((each) => builder.int64s([each]));
    return { ...node, operator: 'Slice', inputs: [x, ...lists] };
  };
  const nodes = graph.nodes.map(sliced);
  return rewrittenModel(model, nodes, builder);
}
