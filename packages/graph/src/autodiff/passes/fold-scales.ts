import { float, type Model, microsoft, type Node } from '../../onnx/model.ts';
import { readersIn } from '../../onnx/subgraphs.ts';
import { fusedModel } from './pass.ts';
import { type Expressions, factsOf } from './pattern.ts';

interface Scaled {
  readonly value: string;
  readonly scale: number;
}

/** A value as another one times a constant. */
function unscaled(value: string, { producerOf, scalarOf }: Expressions): Scaled {
  const node = producerOf(value);
  const [first = '', second = ''] = node?.inputs ?? [];
  if (node?.operator === 'Mul') {
    const [left, right] = [scalarOf(first), scalarOf(second)];
    if (right !== undefined) return { value: first, scale: right };
    if (left !== undefined) return { value: second, scale: left };
  }
  if (node?.operator === 'Div') {
    const by = scalarOf(second);
    if (by !== undefined && by !== 0) return { value: first, scale: 1 / by };
  }
  return { value, scale: 1 };
}

const isProduct = ({ operator, domain }: Node): boolean => operator === 'MatMul' && domain === '';

/**
 * Lets products of matrices multiply by constants themselves, where that costs nothing: attention's queries and keys
 * come divided by a root of the channels, or their scores do.
 */
export function foldScales(model: Model): Model {
  const expressions = factsOf(model);
  const rankOf = (value: string): number | undefined => expressions.shapeOf(value)?.length;
  const readers = readersIn(model.graph.nodes);

  /** The product that a node is, or that it multiplies by a constant and nobody else reads. */
  const productOf = (node: Node): { readonly product: Node; readonly scale: number } | undefined => {
    if (isProduct(node)) return { product: node, scale: 1 };
    const [output = ''] = node.outputs;
    const { value, scale } = unscaled(output, expressions);
    const product = expressions.producerOf(value);
    const isOurs = readers.get(value)?.length === 1 && rankOf(value) === rankOf(output);
    return product && isProduct(product) && isOurs ? { product, scale } : undefined;
  };

  const folded = (node: Node): Node => {
    const whole = expressions.typeOf(node.outputs[0] ?? '') === 'float32' ? productOf(node) : undefined;
    if (!whole) return node;
    const factors = whole.product.inputs.map((input) => {
      const inner = unscaled(input, expressions);
      return rankOf(inner.value) === rankOf(input) ? inner : { value: input, scale: 1 };
    });
    const alpha = factors.reduce((product, { scale }) => product * scale, whole.scale);
    if (alpha === 1) return node;
    return {
      ...node,
      operator: 'FusedMatMul',
      domain: microsoft,
      attributes: { alpha: float(alpha) },
      inputs: factors.map(({ value }) => value),
    };
  };
  return fusedModel(model, model.graph.nodes.map(folded));
}
