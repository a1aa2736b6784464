import { type Dimension, intsOf, type Model, type Node } from '../../onnx/model.ts';
import { renameValues } from '../../onnx/subgraphs.ts';
import { rewrittenModel } from './pass.ts';
import { factsOf } from './pattern.ts';

/** Operators that give their first input unchanged if the result has its shape. */
const shaping: ReadonlySet<string> = new Set(['Reshape', 'Flatten', 'Squeeze', 'Unsqueeze', 'Expand']);

const sameShape = (left?: readonly Dimension[], right?: readonly Dimension[]): boolean =>
  left !== undefined && !left.includes('?') && left.join() === right?.join();

/**
 * Leaves out nodes that change nothing: conversions to the type that a value has, reshaping to its own shape,
 * slices that take all, joining with nothing, transpositions that keep the order, products with 1.
 * Nodes that give a graph output stay, and so do parameters that begin as 1.
 */
export function dropIdentities(model: Model, parameters: readonly string[] = []): Model {
  const { graph } = model;
  const { scalarOf, tensorOf, shapeOf, typeOf } = factsOf(model);
  const isOne = (value: string): boolean => scalarOf(value) === 1 && !parameters.includes(value);
  const outputs = new Set(graph.outputs.map(({ name }) => name));
  /** The input that a node gives again. */
  const unchanged = (node: Node): string | undefined => {
    const { operator, domain, inputs } = node;
    const [output = ''] = node.outputs;
    const [first = '', second = ''] = inputs;
    const keepsShape = (value: string): boolean => sameShape(shapeOf(value), shapeOf(output));
    if (domain !== '' || outputs.has(output)) return undefined;
    if (shaping.has(operator)) return keepsShape(first) ? first : undefined;
    switch (operator) {
      case 'Identity':
        return first;
      case 'Cast':
      case 'CastLike':
        return typeOf(output) !== undefined && typeOf(output) === typeOf(first) ? first : undefined;
      case 'Transpose':
        return intsOf(node, 'perm')?.every((from, to) => from === to) ? first : undefined;
      case 'Concat':
        return inputs.find(keepsShape);
      case 'Slice': {
        const steps = inputs[4] ? tensorOf(inputs[4])?.data : [];
        return keepsShape(first) && steps?.every((step) => step > 0) ? first : undefined;
      }
      case 'Mul':
        if (isOne(first) && keepsShape(second)) return second;
        return isOne(second) && keepsShape(first) ? first : undefined;
      case 'Div':
        return isOne(second) && keepsShape(first) ? first : undefined;
      default:
        return undefined;
    }
  };
  const renamed = new Map<string, string>();
  const rename = (value: string): string => renamed.get(value) ?? value;
  const nodes = graph.nodes.flatMap((original) => {
    const node = renameValues(original, rename);
    const same = unchanged(node);
    if (same === undefined) return [node];
    renamed.set(node.outputs[0] ?? '', same);
    return [];
  });
  if (renamed.size === 0) return model;
  return rewrittenModel(model, nodes);
}
