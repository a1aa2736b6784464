/**
 * Products with frozen matrices in 8-bit integers (W8A8), forward and backward. Activations have one scale per row, weights
 * one per column. Both are first rotated in blocks by a Hadamard matrix, which leaves the product as it is and spreads
 * outliers over the block (Ashkboos et al. 2024, QuaRot).
 *
 * The weights are inputs of the graph: on AVX2 that is faster than prepacked weights or `MatMulNBits`. Prepacking float32
 * weights gains at most a fifth, and doubles their memory.
 */
import { createGraphBuilder, type GraphBuilder } from '../../onnx/graph-builder.ts';
import {
  float32Tensor,
  floatOf,
  intOf,
  type Model,
  microsoft,
  type Node,
  plainNode,
} from '../../onnx/model.ts';
import { rotationLength } from '../defaults.ts';
import type { FrozenWeight } from './frozen-weights.ts';

/** A frozen matrix as the second factor of products, [from, to]. */
export interface IntegerMatrix {
  readonly weight: FrozenWeight;
  /** Whether the weight is stored as [to, from]. */
  readonly transposed: boolean;
  readonly from: number;
  readonly to: number;
  /** Names of the graph's inputs: int8 [from, to] and float32 [to]. */
  readonly numbers: string;
  readonly scales: string;
}

export const most = 127;
const zero = 128;
/** Keeps a row of zeros from a division by zero. */
export const tiny = 1e-30;

const hasOddBits = (bits: number): boolean => bits !== 0 && !hasOddBits(bits & (bits - 1));

/** Orthogonal and symmetric. */
export function hadamard(graph: GraphBuilder): string {
  const values = Array.from({ length: rotationLength ** 2 }, (_, index) => {
    const isNegative = hasOddBits(Math.floor(index / rotationLength) & (index % rotationLength));
    return (isNegative ? -1 : 1) / Math.sqrt(rotationLength);
  });
  return graph.initializer(float32Tensor('integer:rotation', values, [rotationLength, rotationLength]));
}

/** The matrix of a plain product with one of the weights. */
function matrixOf(node: Node, weights: ReadonlyMap<string, FrozenWeight>): IntegerMatrix | undefined {
  const weight = weights.get(node.inputs[1] ?? '');
  const isPlain =
    node.operator === 'Gemm' &&
    intOf(node, 'transA', 0) === 0 &&
    floatOf(node, 'alpha', 1) === 1 &&
    floatOf(node, 'beta', 1) === 1;
  if (!isPlain || !weight) return undefined;
  const transposed = intOf(node, 'transB', 0) === 1;
  const [from = 0, to = 0] = transposed ? weight.shape.toReversed() : weight.shape;
  if (from % rotationLength !== 0) return undefined;
  const name = `${weight.name}:${transposed ? 'transposed' : 'integer'}`;
  return { weight, transposed, from, to, numbers: `${name}.numbers`, scales: `${name}.scales` };
}

/** The model with integers in the products with these weights, and the matrices that it takes as inputs for them. */
export function withIntegerProducts(
  model: Model,
  weights: readonly FrozenWeight[],
): { readonly model: Model; readonly matrices: readonly IntegerMatrix[] } {
  const byName = new Map(weights.map((weight) => [weight.name, weight]));
  const graph = createGraphBuilder(model.graph.name, model);
  const rotation = hadamard(graph);
  const offset = graph.initializer({
    name: 'integer:zero',
    type: 'uint8',
    shape: [],
    data: Uint8Array.of(zero),
  });
  const matrices = new Map<string, IntegerMatrix>();
  const quantized = new Map<string, readonly [string, string]>();
  const nodes: Node[] = [];
  const add = (operator: string, inputs: readonly string[], output: string): string => {
    nodes.push(plainNode(operator, inputs, output));
    return output;
  };
  /** Bytes [rows, width], and their scales [rows, 1]. */
  function quantize(x: string, width: number): readonly [string, string] {
    const blocks = add('Reshape', [x, graph.int64s([-1, rotationLength])], `${x}:blocks`);
    const turned = add('MatMul', [blocks, rotation], `${x}:turned`);
    const rows = add('Reshape', [turned, graph.int64s([-1, width])], `${x}:rows`);
    const largest = add('ReduceMax', [add('Abs', [rows], `${x}:sizes`), graph.int64s([1])], `${x}:largest`);
    const range = add('Add', [largest, graph.float32(tiny)], `${x}:range`);
    const scales = add('Div', [range, graph.float32(most)], `${x}:scales`);
    const steps = add('Div', [rows, scales], `${x}:steps`);
    return [add('QuantizeLinear', [steps, graph.float32(1), offset], `${x}:bytes`), scales];
  }
  for (const node of model.graph.nodes) {
    const matrix = matrixOf(node, byName);
    if (!matrix) {
      nodes.push(node);
      continue;
    }
    const [[x = '', , addend], [y = '']] = [node.inputs, node.outputs];
    const { numbers, scales, from } = matrix;
    matrices.set(numbers, matrix);
    const [bytes, rowScales] = quantized.get(x) ?? quantize(x, from);
    quantized.set(x, [bytes, rowScales]);
    const product = plainNode(
      'MatMulIntegerToFloat',
      [bytes, numbers, rowScales, scales, offset],
      addend ? `${y}:integer` : y,
    );
    nodes.push({ ...product, domain: microsoft });
    if (addend) add('Add', [`${y}:integer`, addend], y);
  }
  if (matrices.size === 0) return { model, matrices: [] };
  for (const { numbers, scales, from, to } of matrices.values()) {
    graph.input(numbers, 'int8', [from, to]);
    graph.input(scales, 'float32', [to]);
  }
  const made = graph.model();
  const read = new Set(nodes.flatMap(({ inputs }) => inputs));
  const inputs = made.graph.inputs.filter(({ name }) => !byName.has(name) || read.has(name));
  return {
    model: { ...made, opsets: { [microsoft]: 1, ...made.opsets }, graph: { ...made.graph, inputs, nodes } },
    matrices: [...matrices.values()],
  };
}
