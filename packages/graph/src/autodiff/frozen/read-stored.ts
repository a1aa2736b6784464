/**
 * A graph reads its frozen weights as float32. To run it with little memory, each node that reads a weight gets a copy
 * of its own, made of the stored parts right before it and dropped right after it. A runtime must not merge these
 * copies (common subexpressions): it would keep the weights as float32 from the forward part to the backward part.
 */

import { createGraphBuilder, type GraphBuilder } from '../../onnx/graph-builder.ts';
import { float, int, intOf, type Model, type Node, plainNode } from '../../onnx/model.ts';
import { renameValues, usedValues } from '../../onnx/subgraphs.ts';
import { elementFormats } from '../../onnx/tensor-data.ts';
import { cachedParts, madeBytesMax, madeShareMax } from '../defaults.ts';
import { type FrozenWeight, storedLayout } from './frozen-weights.ts';
import { createReading, type Parts, type Reading } from './reading.ts';

/** Neighbouring rows of a weight as float32. */
type Range = (from: number, to: number) => string;

/**
 * Whether a weight is nothing but the second factor of a product that can be made of products with some of its rows.
 */
function canDivide(node: Node, { name, shape }: FrozenWeight): boolean {
  const { operator, inputs } = node;
  const isFactor = inputs[1] === name && inputs[0] !== name && inputs[2] !== name;
  const hasBias = (inputs[2] ?? '') !== '';
  if (operator !== 'Gemm' || shape.length !== 2 || !isFactor || intOf(node, 'transA', 0) === 1) return false;
  return intOf(node, 'transB', 0) === 0 || !hasBias;
}

/** x·W or x·Wᵀ by so many parts of W: a sum, or its columns one after another. The last node gives the result. */
function productInParts(graph: GraphBuilder, node: Node, rows: number, count: number, range: Range): Node {
  const { inputs, outputs, attributes } = node;
  const [x = '', , bias = ''] = inputs;
  const starts = Array.from({ length: count }, (_, index) => Math.floor((index * rows) / count));
  const endOf = (index: number): number => starts[index + 1] ?? rows;
  const [output = ''] = outputs;
  if (intOf(node, 'transB', 0) === 1) {
    const parts = starts.map((start, index) =>
      graph.node('Gemm', [x, range(start, endOf(index))], attributes),
    );
    return plainNode('Concat', parts, output, { axis: int(1) });
  }
  const sum = starts.reduce((before, start, index) => {
    const bounds = [start, endOf(index), 1].map((each) => graph.int64s([each]));
    const factors = [graph.node('Slice', [x, ...bounds]), range(start, endOf(index))];
    const settings = index === 0 ? attributes : { ...attributes, beta: float(1) };
    return graph.node('Gemm', before === '' ? factors : [...factors, before], settings);
  }, bias);
  return plainNode('Identity', [sum], output);
}

export const floatBytes = ({ shape }: FrozenWeight): number =>
  shape.reduce((product, size) => product * size, elementFormats.float32.bytes);

const partBytesOf = (weights: readonly FrozenWeight[]): number =>
  Math.max(madeBytesMax, madeShareMax * weights.reduce((sum, weight) => sum + floatBytes(weight), 0));

function partCountOf(weight: FrozenWeight, weights: readonly FrozenWeight[], bytesMax: number): number {
  const bytes = floatBytes(weight);
  if (bytes <= bytesMax) return 1;
  const isLargest = weights.every((other) => floatBytes(other) <= bytes);
  const cached = isLargest ? Math.min(cachedParts.countMax, Math.floor(bytes / cachedParts.bytesMin)) : 1;
  return Math.max(cached, Math.ceil(bytes / bytesMax));
}

/** The weight of which a node only looks up rows. */
const lookedUp = (node: Node): string | undefined =>
  node.operator === 'Gather' && intOf(node, 'axis', 0) === 0 ? node.inputs[0] : undefined;

/**
 * The same graph with the parts of weights as its inputs, where they are not stored as float32. Nodes that make weights
 * stand first in the file: onnxruntime computes what comes later in a file first, so that a weight is made when all
 * else that a product needs is there (see order-nodes.ts). Of a weight that is larger than `bytesMax` as float32 some
 * rows are made at a time.
 */
export const readStored = (
  model: Model,
  weights: readonly FrozenWeight[],
  bytesMax: number = partBytesOf(weights),
): Model => readStoredBy(model, weights, createReading, (weight) => partCountOf(weight, weights, bytesMax));

/** The same with other nodes for making a weight, and other numbers of parts. */
export function readStoredBy(
  model: Model,
  weights: readonly FrozenWeight[],
  readingOf: (graph: GraphBuilder) => Reading,
  countOf: (weight: FrozenWeight) => number,
): Model {
  const { parts } = storedLayout(weights);
  const packed = new Map(weights.filter(({ bits }) => bits !== undefined).map((each) => [each.name, each]));
  const { nodes } = model.graph;
  const read = new Set(nodes.flatMap(usedValues).filter((name) => packed.has(name)));
  if (read.size === 0) return model;
  const builder = createGraphBuilder(model.graph.name, model);
  for (const name of read)
    for (const part of parts.get(name) ?? []) builder.input(part.name, part.type, part.shape);
  const reading = readingOf(builder);
  const namesOf = (name: string): Parts => (parts.get(name) ?? []).map((part) => part.name);
  const made: Node[] = [];
  /** What a step adds to the graph, and its result. */
  const adding = <Result>(make: () => Result): readonly [Result, readonly Node[]] => {
    const before = builder.graph().nodes.length;
    const result = make();
    return [result, builder.graph().nodes.slice(before)];
  };
  const reads = nodes.flatMap((node): readonly Node[] => {
    const looked = packed.get(lookedUp(node) ?? '');
    if (looked) {
      const indices = node.inputs[1] ?? '';
      const [rows, added] = adding(() => reading.rows(looked, namesOf(looked.name), indices));
      return [...added, plainNode('Identity', [rows], node.outputs[0] ?? '')];
    }
    const factor = packed.get(node.inputs[1] ?? '');
    const count = factor ? countOf(factor) : 1;
    if (factor && count > 1 && canDivide(node, factor)) {
      const range: Range = (from, to) => {
        const [some, added] = adding(() => reading.range(factor, namesOf(factor.name), from, to));
        made.push(...added);
        return some;
      };
      const [last, added] = adding(() => productInParts(builder, node, factor.shape[0] ?? 1, count, range));
      const weightNodes = new Set(made);
      return [...added.filter((each) => !weightNodes.has(each)), last];
    }
    const copies = new Map<string, string>();
    for (const name of usedValues(node)) {
      const weight = packed.get(name);
      if (!weight || copies.has(name)) continue;
      const [copy, added] = adding(() => reading.whole(weight, namesOf(name)));
      copies.set(name, copy);
      made.push(...added);
    }
    return [copies.size > 0 ? renameValues(node, (name) => copies.get(name) ?? name) : node];
  });
  const { graph, ...rest } = builder.model();
  return {
    ...rest,
    graph: {
      ...graph,
      nodes: [...made, ...reads],
      inputs: graph.inputs.filter(({ name }) => !packed.has(name)),
    },
  };
}
