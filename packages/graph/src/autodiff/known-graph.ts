/**
 * A graph that grows and of which everything is known at once: types, shapes as far as they can be inferred, the data
 * of constants, and which node gives a value.
 */
import { createGraphBuilder, type GraphBuilder } from '../onnx/graph-builder.ts';
import { inferNode, inferShapes, type KnownValue } from '../onnx/infer-shapes.ts';
import {
  float32Tensor,
  floatTensor,
  int64Tensor,
  type Model,
  type Node,
  type Tensor,
} from '../onnx/model.ts';
import { AutodiffError } from './errors.ts';

/** What is known of the values of a graph; the maps grow with it. */
export interface KnownGraph {
  /** Appends to the graph. */
  readonly graph: GraphBuilder;
  readonly known: ReadonlyMap<string, KnownValue>;
  readonly producers: ReadonlyMap<string, Node>;
  readonly constants: ReadonlyMap<string, Tensor>;
}

/** A number that an int64 constant can hold; a rule may have computed it from what a stranger wrote. */
function whole(value: number): number {
  if (Number.isSafeInteger(value)) return value;
  throw new AutodiffError(`expected whole numbers below 2^53 as sizes, got ${value}`, {
    code: 'unsupported',
  });
}

/** Goes on from a model. */
export function createKnownGraph(model: Model): KnownGraph {
  const known = new Map<string, KnownValue>(inferShapes(model));
  const producers = new Map<string, Node>();
  const constants = new Map(model.graph.initializers.map((tensor) => [tensor.name, tensor]));
  const noteProducer = (node: Node): void => {
    for (const output of node.outputs) if (output !== '') producers.set(output, node);
  };
  model.graph.nodes.forEach(noteProducer);
  const noteConstant = ({ name, type, shape, data }: Tensor): string => {
    constants.set(name, { name, type, shape, data });
    const listed = type === 'int64' && shape.length <= 1;
    known.set(name, { type, shape, elements: listed ? Array.from(data, Number) : undefined });
    return name;
  };
  const noteNode = (node: Node): void => {
    noteProducer(node);
    inferNode(node, known).forEach((value, index) => {
      const output = node.outputs[index];
      if (output) known.set(output, value);
    });
  };
  const inner = createGraphBuilder(model.graph.name, model);
  const graph: GraphBuilder = {
    ...inner,
    input(name, type, shape) {
      known.set(name, { type, shape });
      return inner.input(name, type, shape);
    },
    initializer: (tensor) => noteConstant({ ...tensor, name: inner.initializer(tensor) }),
    int64s: (values) => noteConstant(int64Tensor(inner.int64s(values.map(whole)), values)),
    int64: (value) => noteConstant(int64Tensor(inner.int64(whole(value)), [value], [])),
    float32: (value) => noteConstant(float32Tensor(inner.float32(value), [value], [])),
    float64: (value) => noteConstant(floatTensor(inner.float64(value), 'float64', [value], [])),
    node: (operator, inputs, attributes = {}, output = operator, domain = undefined) =>
      graph.nodes(operator, inputs, [output], attributes, domain)[0] as string,
    nodes(operator, inputs, stems, attributes = {}, domain = undefined) {
      const outputs = inner.nodes(operator, inputs, stems, attributes, domain);
      const name = outputs.find((output) => output !== '') ?? operator;
      noteNode({ name, operator, domain: domain ?? '', inputs, outputs, attributes });
      return outputs;
    },
  };
  return { graph, known, producers, constants };
}
