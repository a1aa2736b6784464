/**
 * Matrices on 8 bits: a quarter of the memory, and about half the time for each token, since reading the weights is what
 * takes it. Every 32 values along the inputs have a scale; the largest of them is ±127.
 */

import { type ByteQuantizer, createByteQuantizer, doubles, fromHalves } from '@murmuration/base';
import { addDoubles, multiplyDoubles } from '@murmuration/base/wasm-code';
import { type GraphBuilder, int, microsoft } from '@murmuration/graph';
import type { ByteMatrix, CheckpointTensor } from '../checkpoint.ts';
import { transposed } from '../computed-tensors.ts';
import type { Matrices, MatricesInit, MatrixShape } from './matrices.ts';
import { cast } from './nodes.ts';

export const block = 32;
const zero = 128;
const most = 127;
/** Products by integers: within 0.5 % of a scale's step. */
const integerProducts = 4;

interface Quantized {
  /** uint8 [outputs, blocks, bytes of a block]. */
  readonly values: Uint8Array;
  /** [outputs, blocks]. */
  readonly scales: Float32Array;
}

/** Values that are read at a time. A whole matrix in float32 costs more in page faults than in arithmetic. */
const pieceLength = 2 ** 18;

let quantize: ByteQuantizer | undefined;
let piece = new Float32Array();

function roomFor(outputs: number, inputs: number): Quantized {
  const blocks = outputs * Math.ceil(inputs / block);
  return { values: new Uint8Array(blocks * block), scales: new Float32Array(blocks) };
}

/** A matrix [outputs, inputs] in blocks. `readRows` fills an array with the rows from the index of a value on. */
function quantizeRows(
  readRows: (from: number, into: Float32Array) => void,
  inputs: number,
  { values, scales }: Quantized,
): Quantized {
  quantize ??= createByteQuantizer({
    place: (pair, factor) =>
      addDoubles(addDoubles(multiplyDoubles(pair, factor), doubles(zero)), doubles(0.5)),
    origin: zero,
  });
  const blocks = Math.ceil(inputs / block);
  const width = blocks * block;
  const outputs = scales.length / blocks;
  const rowsMax = Math.min(outputs, Math.ceil(pieceLength / width));
  if (piece.length < rowsMax * width) piece = new Float32Array(rowsMax * width);
  for (let first = 0; first < outputs; first += rowsMax) {
    const rows = Math.min(rowsMax, outputs - first);
    readRows(first * inputs, piece.subarray(0, rows * inputs));
    if (width > inputs)
      for (let row = rows - 1; row >= 0; row--)
        piece
          .copyWithin(row * width, row * inputs, (row + 1) * inputs)
          .fill(0, row * width + inputs, (row + 1) * width);
    quantize(piece.subarray(0, rows * width), values.subarray(first * width), (largest, index) => {
      scales[first * blocks + index] = largest / most;
      return largest === 0 ? 0 : most / largest;
    });
  }
  return { values, scales };
}

/** A matrix [outputs, inputs] in blocks. */
export const toBytes = (
  weight: Float32Array,
  inputs: number,
  room: Quantized = roomFor(weight.length / inputs, inputs),
): Quantized =>
  quantizeRows((from, into) => into.set(weight.subarray(from, from + into.length)), inputs, room);

function asUnsigned({ numbers, scales }: ByteMatrix, room: Quantized): Quantized {
  const wordsOf = ({ buffer, byteOffset, length }: Int8Array | Uint8Array): Int32Array =>
    new Int32Array(buffer, byteOffset, length / 4);
  const [signed, words] = [wordsOf(numbers), wordsOf(room.values)];
  for (let at = 0; at < words.length; at++) words[at] = (signed[at] as number) ^ 0x8080_8080;
  room.scales.set(fromHalves(scales));
  return room;
}

function bytesOf(
  tensor: CheckpointTensor,
  { from, to, inputsFirst }: MatrixShape,
  room: Quantized,
): Quantized {
  if (inputsFirst) return toBytes(transposed(tensor.read(), from, to), from, room);
  const stored = from % block === 0 ? tensor.readBytes?.() : undefined;
  if (stored) return asUnsigned(stored, room);
  return tensor.readRange ? quantizeRows(tensor.readRange, from, room) : toBytes(tensor.read(), from, room);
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
  function store(name: string, shape: MatrixShape): Stored {
    const { from, to, inputsFirst } = shape;
    const tensor = weights.claim(name, inputsFirst ? [from, to] : [to, from]);
    const stored = known.get(name) ?? storeBlocks(graph, name, to, bytesOf(tensor, shape, roomFor(to, from)));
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
      const bytes = cast(graph, graph.node('Gather', [values, tokens]));
      const centred = graph.node('Sub', [bytes, graph.float32(zero)]);
      const steps = graph.node('Unsqueeze', [graph.node('Gather', [scales, tokens]), graph.int64s([-1])]);
      const flat = graph.node('Reshape', [graph.node('Mul', [centred, steps]), graph.int64s([0, 0, -1])]);
      const ends = [graph.int64s([0]), graph.int64s([width]), graph.int64s([-1])];
      return width % block === 0 ? flat : graph.node('Slice', [flat, ...ends]);
    },
  };
}
