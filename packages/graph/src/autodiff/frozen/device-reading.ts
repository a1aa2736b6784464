/**
 * Frozen weights as a GPU reads them. WebGPU can do nothing with bytes but dequantize them, and half precision is optional
 * there. So each range of rows is an input of its own, in the shape in which it is dequantized, and scales are float32.
 */

import type { GraphBuilder } from '../../onnx/graph-builder.ts';
import { type ElementType, int, type Model } from '../../onnx/model.ts';
import { usedValues } from '../../onnx/subgraphs.ts';
import { castTo } from '../../onnx/tensor-data.ts';
import { blockLength, devicePartBytesMin, madeShareMax } from '../defaults.ts';
import { type FrozenWeight, type StoredPart, storedLayout } from './frozen-weights.ts';
import { floatBytes, readStoredBy } from './read-stored.ts';
import type { Reading } from './reading.ts';

/** An input, and where its values are in the blob. Only float16 may be stored in another type than the input's. */
export interface DevicePiece extends StoredPart {
  readonly storedType: ElementType;
  /** Whether the graph only looks up rows of it. */
  readonly isTable: boolean;
}

interface ReadingInit {
  readonly hasHalves: boolean;
  /** Declares an input for each stored part, with the rows `from` to `to`, or with all for a table. */
  piecesOf(weight: FrozenWeight, range?: readonly [from: number, to: number]): readonly string[];
}

function createDeviceReading(graph: GraphBuilder, { hasHalves, piecesOf }: ReadingInit): Reading {
  // No Reshape may follow: onnxruntime would quantize its result again.
  const sixteenth = (bytes: string): string => graph.node('DequantizeLinear', [bytes, graph.float32(1 / 16)]);
  const toFloat = (numbers: string): string => graph.node('Cast', [numbers], castTo('float32'));
  const reshape = (value: string, shape: readonly number[]): string =>
    graph.node('Reshape', [value, graph.int64s(shape)]);
  const widened = (numbers: string): string => (hasHalves ? toFloat(numbers) : numbers);

  /** A sixteenth of a byte has the upper number before the point, and the lower one behind it. */
  function nibbles(pairs: string): string {
    const both = sixteenth(pairs);
    const upper = graph.node('Floor', [both]);
    const lower = graph.node('Mul', [graph.node('Sub', [both, upper]), graph.float32(16)]);
    return graph.node('Concat', [lower, upper], { axis: int(-1) });
  }

  /** As [blocks, 32]. */
  function blocks([numbers = '', scales = '', zeros]: readonly string[]): string {
    const steps = reshape(zeros ? nibbles(numbers) : toFloat(numbers), [-1, blockLength]);
    const offsets = zeros && reshape(graph.node('Neg', [sixteenth(zeros)]), [-1, 1]);
    const centered = offsets ? graph.node('Add', [steps, offsets]) : steps;
    return graph.node('Mul', [centered, reshape(scales, [-1, 1])]);
  }

  function range(weight: FrozenWeight, from: number, to: number): string {
    const pieces = piecesOf(weight, [from, to]);
    if (weight.bits === 16) return widened(pieces[0] ?? '');
    const values =
      weight.bits === 8 ? graph.node('DequantizeLinear', pieces, { axis: int(0) }) : blocks(pieces);
    return reshape(values, [to - from, ...weight.shape.slice(1)]);
  }

  return {
    whole: (weight) => range(weight, 0, weight.shape[0] ?? 1),
    range: (weight, _, from, to) => range(weight, from, to),
    rows(weight, _, indices) {
      const found = piecesOf(weight).map((piece) => graph.node('Gather', [piece, indices]));
      if (weight.bits === 16) return widened(found[0] ?? '');
      const sizes = [graph.node('Shape', [indices]), graph.int64s(weight.shape.slice(1))];
      return graph.node('Reshape', [blocks(found), graph.node('Concat', sizes, { axis: int(0) })]);
    },
  };
}

/** Some rows of a part. On 8 bits, numbers are [blocks, 32] and scales [blocks]. */
function rowsOf(part: StoredPart, { bits }: FrozenWeight, [from, to]: readonly [number, number]): StoredPart {
  const [rows = 1, ...row] = part.shape;
  const [offset, bytes] = [part.offset + (from * part.bytes) / rows, ((to - from) * part.bytes) / rows];
  const inBlocks = part.type === 'int8' ? [bytes / blockLength, blockLength] : [bytes / 2];
  const shape = bits === 8 ? inBlocks : [to - from, ...row];
  return { ...part, name: `${part.name}:${from}-${to}`, shape, offset, bytes };
}

/** A GPU's buffers are rounded up to powers of two, so the parts of a large weight nearly fill one. */
function partCountsOf(weights: readonly FrozenWeight[]): (weight: FrozenWeight) => number {
  const share = madeShareMax * weights.reduce((sum, weight) => sum + floatBytes(weight), 0);
  const bytesMax = Math.max(devicePartBytesMin, 2 ** Math.round(Math.log2(share)));
  return (weight) => {
    const [rows = 1] = weight.shape;
    return Math.ceil(rows / Math.max(1, Math.floor((bytesMax * rows) / floatBytes(weight))));
  };
}

/**
 * As `readStored`, with the inputs that stand for the weights. Equal names have equal values in all graphs. Without
 * `hasHalves`, weights on 16 bits are float32.
 */
export function readOnDevice(
  given: Model,
  weights: readonly FrozenWeight[],
  hasHalves: boolean,
): { readonly model: Model; readonly pieces: readonly DevicePiece[] } {
  const { parts } = storedLayout(weights);
  const pieces = new Map<string, DevicePiece>();
  function add(part: StoredPart, { bits }: FrozenWeight, isTable: boolean): string {
    const isWidened = part.type === 'float16' && !(hasHalves && bits === 16);
    pieces.set(part.name, {
      ...part,
      type: isWidened ? 'float32' : part.type,
      storedType: part.type,
      isTable,
    });
    return part.name;
  }
  const piecesOf: ReadingInit['piecesOf'] = (weight, range) =>
    (parts.get(weight.name) ?? []).map((part) =>
      add(range ? rowsOf(part, weight, range) : part, weight, !range),
    );
  const { graph, ...header } = readStoredBy(
    given,
    weights,
    (builder) => createDeviceReading(builder, { hasHalves, piecesOf }),
    partCountsOf(weights),
  );
  const used = new Set(graph.nodes.flatMap(usedValues));
  for (const weight of weights) if (weight.bits === undefined && used.has(weight.name)) piecesOf(weight);
  const stored = new Set([...parts.values()].flat().map(({ name }) => name));
  const inputs = [
    ...graph.inputs.filter(({ name }) => !stored.has(name)),
    ...[...pieces.values()].map(({ name, type, shape }) => ({ name, type, shape })),
  ];
  return { model: { ...header, graph: { ...graph, inputs } }, pieces: [...pieces.values()] };
}
