/** What onnxruntime reaches on a model's matrices, as prepacked constants on one thread. */
import { readModelHeader, weightShapes } from '@murmuration/checkpoints';
import { unlearned } from '@murmuration/datasets';
import { createGraphBuilder } from '@murmuration/onnx';
import { createTensor, openInPlaceSession } from '@murmuration/training';
import type { Data } from './exchanges.ts';

export interface Peak {
  /** 10⁹ multiplications and additions a second. */
  readonly bodyGops: number;
  readonly headGflops: number;
  /** Means of an example: its tokens after the prefix that all share, and those that are learned. */
  readonly bodyTokens: number;
  readonly headTokens: number;
  /** Of these tokens' products, forward and backward. */
  readonly processorSeconds: number;
}

type Shape = readonly number[];

const rows = 256;
const turns = 7;

/** The best processor time for one row. */
async function productSeconds([from = 0, to = 0]: Shape, isInteger: boolean): Promise<number> {
  const graph = createGraphBuilder('product');
  const [x, y] = isInteger
    ? [
        createTensor('uint8', new Uint8Array(rows * from).fill(1), [rows, from]),
        createTensor('int32', new Int32Array(rows * to), [rows, to]),
      ]
    : [
        createTensor('float32', new Float32Array(rows * from).fill(1), [rows, from]),
        createTensor('float32', new Float32Array(rows * to), [rows, to]),
      ];
  const data = (isInteger ? new Int8Array(from * to) : new Float32Array(from * to)).fill(1);
  graph.input('x', isInteger ? 'uint8' : 'float32', [rows, from]);
  graph.initializer({ name: 'weight', type: isInteger ? 'int8' : 'float32', shape: [from, to], data });
  // The session copies its first output.
  graph.output(graph.node('Neg', [graph.float32(0)], {}, 'small'), 'float32', []);
  // Beside one small product, the call itself would count.
  const outputs = Array.from({ length: isInteger ? 16 : 1 }, () =>
    graph.node(isInteger ? 'MatMulInteger' : 'MatMul', ['x', 'weight']),
  );
  for (const name of outputs) graph.output(name, isInteger ? 'int32' : 'float32', [rows, to]);
  const session = await openInPlaceSession(graph.model(), 1);
  const fetches = Object.fromEntries(outputs.map((name) => [name, y]));
  let best = Number.POSITIVE_INFINITY;
  for (let turn = 0; turn < turns; turn++) {
    const before = process.cpuUsage();
    await session.run({ x }, fetches);
    const { user, system } = process.cpuUsage(before);
    best = Math.min(best, (user + system) / 1e6);
  }
  await session.release();
  if (y.data.at(-1) !== from) throw new Error(`expected the product ${from}, got ${y.data.at(-1)}`);
  return best / rows / outputs.length;
}

const sizeOf = ([from = 0, to = 0]: Shape): number => from * to;

/** Of one token, forward and backward. */
async function measure(
  shapes: readonly Shape[],
  isInteger: boolean,
): Promise<{ seconds: number; gops: number }> {
  const products = shapes.flatMap((shape) => [shape, shape.toReversed()]);
  let seconds = 0;
  for (const alike of Map.groupBy(products, String).values())
    seconds += alike.length * (await productSeconds(alike[0] as Shape, isInteger));
  return { seconds, gops: products.reduce((sum, shape) => sum + 2 * sizeOf(shape), 0) / seconds / 1e9 };
}

/** For a model whose head is tied to its embedding. */
export async function peakOf(folder: string, { samples }: Data): Promise<Peak> {
  const matrices = weightShapes(readModelHeader(folder))
    .filter(({ length }) => length === 2)
    .sort((left, right) => sizeOf(right) - sizeOf(left));
  const [body, head] = [await measure(matrices.slice(1), true), await measure(matrices.slice(0, 1), false)];
  const shared = samples[0]?.findIndex((token, at) => samples.some((other) => other[at] !== token)) ?? 0;
  const tokens = samples.flatMap((sample) => sample.slice(shared + 1));
  const bodyTokens = tokens.length / samples.length;
  const headTokens = tokens.filter((token) => token < unlearned).length / samples.length;
  const processorSeconds = bodyTokens * body.seconds + headTokens * head.seconds;
  return { bodyGops: body.gops, headGflops: head.gops, bodyTokens, headTokens, processorSeconds };
}
