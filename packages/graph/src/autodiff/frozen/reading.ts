import type { GraphBuilder } from '../../onnx/graph-builder.ts';
import { int, text } from '../../onnx/model.ts';
import { castTo } from '../../onnx/tensor-data.ts';
import { blockLength } from '../defaults.ts';
import type { FrozenWeight } from './frozen-weights.ts';

/** Names of a weight's parts, whole or some rows of them. */
export type Parts = readonly string[];

/** Float32 values out of a weight's stored parts, as nodes. */
export interface Reading {
  whole(weight: FrozenWeight, parts: Parts): string;
  /** The rows that a Gather looks up, and no others. */
  rows(weight: FrozenWeight, parts: Parts, indices: string): string;
  /** Neighbouring rows. */
  range(weight: FrozenWeight, parts: Parts, from: number, to: number): string;
}

export function createReading(graph: GraphBuilder): Reading {
  const byte = (value: number): string =>
    graph.initializer({ name: `stored:${value}`, type: 'uint8', shape: [], data: Uint8Array.of(value) });
  const [shift, upper] = [byte(4), byte(0xf0)];
  const reshape = (value: string, shape: readonly number[]): string =>
    graph.node('Reshape', [value, graph.int64s(shape)]);
  const toFloat = (value: string): string => graph.node('Cast', [value], castTo('float32'));

  /** Sixteen times each number of 4 bits, row by row: the first half of a row has the lower bits. */
  function sixteenfold(pairs: string): string {
    const first = graph.node('BitShift', [pairs, shift], { direction: text('LEFT') });
    return graph.node('Concat', [first, graph.node('BitwiseAnd', [pairs, upper])], { axis: int(-1) });
  }

  /** In blocks: [blocks, 32]. */
  function blocks([numbers = '', halves = '', zeros]: Parts): string {
    const scales = toFloat(reshape(halves, [-1]));
    const [stored, steps, offsets] = zeros
      ? [sixteenfold(numbers), graph.node('Mul', [scales, graph.float32(1 / 16)]), [reshape(zeros, [-1])]]
      : [numbers, scales, []];
    const inBlocks = reshape(stored, [-1, blockLength]);
    return graph.node('DequantizeLinear', [inBlocks, steps, ...offsets], { axis: int(0) });
  }

  const whole = ({ shape }: FrozenWeight, parts: Parts): string =>
    parts.length === 1 ? toFloat(parts[0] ?? '') : reshape(blocks(parts), shape);
  return {
    whole,
    range({ name, shape: [, ...row] }, parts, from, to) {
      const bounds = [from, to, 0].map((each) => graph.int64s([each]));
      const some = parts.map((part) => graph.node('Slice', [part, ...bounds]));
      return whole({ name, shape: [to - from, ...row] }, some);
    },
    rows({ shape }, parts, indices) {
      const found = parts.map((part) => graph.node('Gather', [part, indices]));
      if (found.length === 1) return toFloat(found[0] ?? '');
      const sizes = [graph.node('Shape', [indices]), graph.int64s(shape.slice(1))];
      return graph.node('Reshape', [blocks(found), graph.node('Concat', sizes, { axis: int(0) })]);
    },
  };
}
