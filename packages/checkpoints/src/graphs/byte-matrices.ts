/**
 * Matrices on 8 bits: a quarter of the memory, and about half the time for each token, since reading the weights is what
 * takes it. Every 32 values along the inputs have a scale; the largest of them is ±127.
 */
import { type GraphBuilder, int, microsoft } from '@murmuration/onnx';
import type { Matrices, MatricesInit, MatrixShape } from './matrices.ts';

export const block = 32;
const zero = 128;
const most = 127;
/** Products by integers: within 0.5 % of a scale's step. */
const integerProducts = 4;
const float32Code = 1;

interface Quantized {
  /** uint8 [outputs, blocks, bytes of a block]. */
  readonly values: Uint8Array;
  /** [outputs, blocks]. */
  readonly scales: Float32Array;
}

/** A matrix [outputs, inputs] in blocks. */
export function toBytes(weight: Float32Array, inputs: number): Quantized {
  const outputs = weight.length / inputs;
  const blocks = Math.ceil(inputs / block);
  const values = new Uint8Array(outputs * blocks * block).fill(zero);
  const scales = new Float32Array(outputs * blocks);
  for (let row = 0, index = 0; row < outputs; row++)
    for (let start = 0; start < inputs; start += block, index++) {
      const from = row * inputs + start;
      const to = from + Math.min(block, inputs - start);
      let largest = 0;
      for (let at = from; at < to; at++) {
        const value = weight[at] as number;
        if (value > largest) largest = value;
        else if (-value > largest) largest = -value;
      }
      if (largest === 0) continue;
      scales[index] = largest / most;
      const factor = most / largest;
      const shift = index * block - from;
      // Stored as whole numbers, which rounds down.
      for (let at = from; at < to; at++) values[shift + at] = (weight[at] as number) * factor + zero + 0.5;
    }
  return { values, scales };
}

/** The same matrix the other way round. */
export function transposed(values: Float32Array, rows: number, columns: number): Float32Array {
  const result = new Float32Array(values.length);
  for (let row = 0; row < rows; row++)
    for (let column = 0; column < columns; column++)
      result[column * rows + row] = values[row * columns + column] as number;
  return result;
}

/** Names of a stored matrix. */
interface Stored {
  readonly values: string;
  readonly scales: string;
}

/** Adds the initializers `<name>.bytes` and `<name>.scales` of a matrix with so many outputs. */
export function storeBlocks(graph: GraphBuilder, name: string, to: number, matrix: Quantized): Stored {
  const { values, scales } = matrix;
  const blocks = scales.length / to;
  const shape = [to, blocks, values.length / scales.length];
  return {
    values: graph.initializer({ name: `${name}.bytes`, type: 'uint8', shape, data: values }),
    scales: graph.initializer({ name: `${name}.scales`, type: 'float32', shape: [to, blocks], data: scales }),
  };
}

export function blockProduct(
  graph: GraphBuilder,
  x: string,
  { values, scales }: Stored,
  { from, to, bits }: { readonly from: number; readonly to: number; readonly bits: 4 | 8 },
  output?: string,
): string {
  const sizes = { K: from, N: to, bits, block_size: block, accuracy_level: integerProducts };
  const attributes = Object.fromEntries(Object.entries(sizes).map(([key, size]) => [key, int(size)]));
  return graph.node('MatMulNBits', [x, values, scales], attributes, output, microsoft);
}

/** A table that is also a head is stored once. */
export function byteMatrices({ graph, weights }: MatricesInit): Matrices {
  const known = new Map<string, Stored>();
  function store(name: string, { from, to, inputsFirst }: MatrixShape): Stored {
    const before = known.get(name);
    if (before) return before;
    const given = weights.read(name, inputsFirst ? [from, to] : [to, from]);
    const stored = storeBlocks(
      graph,
      name,
      to,
      toBytes(inputsFirst ? transposed(given, from, to) : given, from),
    );
    known.set(name, stored);
    return stored;
  }
  return {
    product(x, name, shape, { bias, output }) {
      const product = blockProduct(graph, x, store(name, shape), { ...shape, bits: 8 }, output);
      return bias === undefined ? product : graph.node('Add', [product, weights.take(bias, [shape.to])]);
    },
    rows(name, [count, width], tokens) {
      const { values, scales } = store(name, { from: width, to: count, inputsFirst: false });
      const bytes = graph.node('Cast', [graph.node('Gather', [values, tokens])], { to: int(float32Code) });
      const centred = graph.node('Sub', [bytes, graph.float32(zero)]);
      const steps = graph.node('Unsqueeze', [graph.node('Gather', [scales, tokens]), graph.int64s([-1])]);
      const flat = graph.node('Reshape', [graph.node('Mul', [centred, steps]), graph.int64s([0, 0, -1])]);
      const ends = [graph.int64s([0]), graph.int64s([width]), graph.int64s([-1])];
      return width % block === 0 ? flat : graph.node('Slice', [flat, ...ends]);
    },
  };
}
