/**
 * Matrices on 8 bits for generation (W8A8), with a scale for each output and one for each token. Weights and activations
 * are first rotated in blocks, which leaves their product as it is and spreads outliers (Ashkboos et al. 2024, QuaRot).
 * That is about as accurate as a scale for every 32 values, and over twice as fast for many tokens. The weights are
 * unsigned: AVX2 saturates on signed ones, and limiting those adds half to the KL divergence.
 */
import { fromHalves } from '@murmuration/base';
import { float32Tensor, int, ints, microsoft } from '@murmuration/graph';
import type { CheckpointTensor } from '../checkpoint.ts';
import { transposed } from '../computed-tensors.ts';
import { block } from './byte-matrices.ts';
import type { Matrices, MatricesInit, MatrixShape, NamedMatrix } from './matrices.ts';
import { cast, split } from './nodes.ts';
import {
  createRotatingQuantizer,
  most,
  paddedWidth,
  type RotatingQuantizer,
  rotationLength,
  tileRows,
  zero,
} from './rotating-quantizer.ts';

/** Names of bytes and of their scales. */
type Scaled = readonly [bytes: string, scales: string];

const signOf = (bits: number): number => (bits === 0 ? 1 : -signOf(bits & (bits - 1)));

/** Reads a matrix as [outputs, inputs], if possible without all of it in float32. */
function readerOf(
  tensor: CheckpointTensor,
  { from, to, inputsFirst }: MatrixShape,
): NonNullable<CheckpointTensor['readRange']> {
  if (!inputsFirst && tensor.readRange) return tensor.readRange;
  const stored = !inputsFirst && from % block === 0 && tensor.readBytes?.();
  if (!stored) {
    const values = inputsFirst ? transposed(tensor.read(), from, to) : tensor.read();
    return (start, into) => into.set(values.subarray(start, start + into.length));
  }
  const [numbers, scales] = [stored.numbers, fromHalves(stored.scales)];
  return (start, into) => {
    for (let first = 0; first < into.length; first += block) {
      const scale = scales[(start + first) / block] as number;
      for (let at = first; at < first + block; at++) into[at] = (numbers[start + at] as number) * scale;
    }
  };
}

/** A table that is also a head is stored once. */
export function rotatedMatrices({ graph, weights }: MatricesInit): Matrices {
  const known = new Map<string, Scaled>();
  const fused = new Map<string, string | undefined>();
  const quantizers = new Map<number, RotatingQuantizer>();
  const signs = Array.from({ length: rotationLength ** 2 }, (_, at) =>
    signOf(Math.floor(at / rotationLength) & at),
  );
  const hadamard = graph.initializer(float32Tensor('hadamard', signs, [rotationLength, rotationLength]));
  const zeroPoint = graph.initializer({
    name: 'zero_point',
    type: 'uint8',
    shape: [],
    data: Uint8Array.of(zero),
  });
  const reshaped = (x: string, shape: readonly number[]): string =>
    graph.node('Reshape', [x, graph.int64s(shape)]);

  /** Matrices with the same inputs as one, which has the outputs of each in turn. */
  function store(name: string, named: readonly NamedMatrix[], from: number): Scaled {
    const tensors = named.map(([weight, { to, inputsFirst }]) =>
      weights.claim(weight, inputsFirst ? [from, to] : [to, from]),
    );
    const [width, outputs] = [paddedWidth(from), named.reduce((sum, [, { to }]) => sum + to, 0)];
    const matrix = { bytes: new Uint8Array(width * outputs), ranges: new Float32Array(outputs) };
    const quantize = quantizers.get(from) ?? createRotatingQuantizer(from);
    quantizers.set(from, quantize);
    const tile = new Float32Array(tileRows * from);
    let first = 0;
    for (const [index, [, shape]] of named.entries()) {
      const read = readerOf(tensors[index] as CheckpointTensor, shape);
      for (let row = 0; row < shape.to; row += tileRows) {
        const rows = tile.subarray(0, (shape.to - row) * from);
        read(row * from, rows);
        quantize(rows, matrix, first + row);
      }
      first += shape.to;
    }
    // They also normalize both rotations, and turn the range of a token into its step.
    const scales = matrix.ranges.map((range) => range / (rotationLength * most ** 2));
    return [
      graph.initializer({
        name: `${name}.bytes`,
        type: 'uint8',
        shape: [width, outputs],
        data: matrix.bytes,
      }),
      graph.initializer({ name: `${name}.scales`, type: 'float32', shape: [outputs], data: scales }),
    ];
  }

  function storedOnce(named: readonly NamedMatrix[], from: number): Scaled {
    const name = named.map(([weight]) => weight).join('+');
    const stored = known.get(name) ?? store(name, named, from);
    known.set(name, stored);
    return stored;
  }

  function multiply(x: string, named: readonly NamedMatrix[], output?: string): string {
    const [, { from }] = named[0] as NamedMatrix;
    const width = paddedWidth(from);
    const padded = width > from ? graph.node('Pad', [x, graph.int64s([0, 0, 0, width - from])]) : x;
    const rows = reshaped(graph.node('MatMul', [reshaped(padded, [-1, rotationLength]), hadamard]), [
      -1,
      width,
    ]);
    const ranges = graph.node('ReduceMax', [graph.node('Abs', [rows]), graph.int64s([1])]);
    // A row of zeros gets arbitrary bytes, which its range of 0 cancels.
    const given = graph.node('QuantizeLinear', [
      graph.node('Div', [rows, ranges]),
      graph.float32(1 / most),
      zeroPoint,
    ]);
    const [bytes, scales] = storedOnce(named, from);
    return graph.node(
      'MatMulIntegerToFloat',
      [given, bytes, ranges, scales, zeroPoint, zeroPoint],
      {},
      output,
      microsoft,
    );
  }

  return {
    fuse(x, named) {
      const [sizes, names] = [named.map(([, { to }]) => to), named.map(([name]) => `${name}.product`)];
      const products = split(graph, multiply(x, named), sizes, names);
      for (const [index, [name]] of named.entries()) fused.set(name, products[index]);
    },
    product(x, name, shape, { bias, output }) {
      const product = fused.get(name) ?? multiply(x, [[name, shape]], output);
      return bias === undefined ? product : graph.node('Add', [product, weights.take(bias, [shape.to])]);
    },
    rows(name, [to, from], tokens) {
      const [bytes, scales] = storedOnce([[name, { from, to, inputsFirst: false }]], from);
      const columns = cast(graph, graph.node('Gather', [bytes, tokens], { axis: int(1) }));
      const steps = graph.node('Mul', [graph.node('Gather', [scales, tokens]), graph.float32(most)]);
      const values = graph.node('Mul', [graph.node('Sub', [columns, graph.float32(zero)]), steps]);
      const blocks = reshaped(graph.node('Transpose', [values], { perm: ints([1, 2, 0]) }), [
        0,
        0,
        -1,
        rotationLength,
      ]);
      const flat = reshaped(graph.node('MatMul', [blocks, hadamard]), [0, 0, -1]);
      return graph.node('Slice', [flat, graph.int64s([0]), graph.int64s([from]), graph.int64s([-1])]);
    },
  };
}
