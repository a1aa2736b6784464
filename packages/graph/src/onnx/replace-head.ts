/** Transfer learning to other classes: a classifier's last linear layer, replaced by one of another width. */
import { float32Tensor, type Graph, intOf, type Model, type Node } from './model.ts';

/** The weights of a linear layer, each with its axis of the classes. */
type HeadWeights = ReadonlyMap<string, number>;

function headOf({ nodes }: Graph, output: string): HeadWeights | undefined {
  const producerOf = (name: string | undefined): Node | undefined =>
    nodes.find(({ outputs }) => outputs[0] === name);
  const node = producerOf(output);
  const [first = '', second = '', third] = node?.inputs ?? [];
  switch (node?.operator) {
    case 'Gemm':
      return new Map([[second, intOf(node, 'transB', 0) ? 0 : 1], ...(third ? [[third, -1] as const] : [])]);
    case 'MatMul':
      return new Map([[second, -1]]);
    case 'Add': {
      const [product, bias] = producerOf(first) ? [producerOf(first), second] : [producerOf(second), first];
      if (product?.operator !== 'MatMul') return undefined;
      return new Map([product.inputs[1] ?? '', bias].map((name) => [name, -1]));
    }
    default:
      return undefined;
  }
}

/**
 * The model with a zero-initialized head for so many classes, as in Big Transfer (Kolesnikov et al. 2020). Returns
 * `undefined` unless the only output comes from a linear layer with weights of its own.
 */
export function replaceHead(model: Model, classes: number): Model | undefined {
  const { graph } = model;
  const [output, ...others] = graph.outputs;
  const head = output && others.length === 0 ? headOf(graph, output.name) : undefined;
  if (!output || !head) return undefined;
  const isOwn = (name: string): boolean =>
    graph.initializers.some((tensor) => tensor.name === name && tensor.shape.length > 0) &&
    graph.nodes.filter(({ inputs }) => inputs.includes(name)).length === 1;
  if (![...head.keys()].every(isOwn)) return undefined;
  const initializers = graph.initializers.map((tensor) => {
    const axis = head.get(tensor.name);
    if (axis === undefined) return tensor;
    const shape = tensor.shape.with(axis, classes);
    const length = shape.reduce((product, size) => product * size, 1);
    return { ...tensor, ...float32Tensor(tensor.name, new Float32Array(length), shape) };
  });
  const inputs = graph.inputs.filter(({ name }) => !head.has(name));
  const outputs = [{ ...output, ...(output.shape && { shape: output.shape.with(-1, classes) }) }];
  return { ...model, graph: { ...graph, inputs, initializers, outputs } };
}
