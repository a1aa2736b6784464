import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { createGraphBuilder, int, type Model, writeModel } from '@murmuration/graph';
import { InferenceSession, Tensor } from 'onnxruntime-node';
import { quantizedMatrices, withIntegerProducts } from '../../../src/index.ts';
import { quantizingGraph } from './quantizing-graph.ts';

const [from, to] = [64, 40];

const run = async (model: Model, feeds: Record<string, Tensor>): Promise<Readonly<Record<string, Tensor>>> =>
  (await InferenceSession.create(writeModel(model), { intraOpNumThreads: 1 })).run(feeds);

/** The largest error of a row of x·W in integers, as a share of that row's norm. */
async function errorOf(x: Float32Array, values: Float32Array, transposed: boolean): Promise<number> {
  const weight = { name: 'w', shape: transposed ? [to, from] : [from, to] };
  const graph = createGraphBuilder('product');
  const factors = [graph.input('x', 'float32', ['rows', from]), graph.input('w', 'float32', weight.shape)];
  graph.output(graph.node('Gemm', factors, { transB: int(Number(transposed)) }, 'y'), 'float32', [
    'rows',
    to,
  ]);
  const rows = x.length / from;
  const feeds = { x: new Tensor('float32', x, [rows, from]), w: new Tensor('float32', values, weight.shape) };
  const expected = (await run(graph.model(), feeds)).y?.data as Float32Array;
  const {
    model,
    matrices: [matrix],
  } = withIntegerProducts(graph.model(), [weight]);
  assert.ok(matrix);
  const [quantized] = quantizedMatrices([matrix], { tensor: () => values });
  assert.ok(quantized);
  const byGraph = await run(quantizingGraph(matrix), { w: feeds.w });
  assert.ok(quantized.numbers.every((each, at) => Math.abs(each - Number(byGraph.numbers?.data[at])) <= 1));
  assert.ok(
    quantized.scales.every((each, at) => Math.abs(each / Number(byGraph.scales?.data[at]) - 1) < 1e-5),
  );
  const numbers = new Tensor('int8', quantized.numbers, [from, to]);
  const scales = new Tensor('float32', quantized.scales, [to]);
  const got = (await run(model, { x: feeds.x, [matrix.numbers]: numbers, [matrix.scales]: scales })).y
    ?.data as Float32Array;
  const errors = expected.map((value, index) => value - (got[index] as number));
  const norm = (all: Float32Array, row: number): number =>
    Math.hypot(...all.subarray(row * to, (row + 1) * to));
  return Math.max(
    ...Array.from({ length: rows }, (_, row) => norm(errors, row) / (norm(expected, row) || 1)),
  );
}

const random = createRandom('integer products');
const drawn = (length: number): Float32Array => Float32Array.from({ length }, () => random.unit() - 0.5);

for (const transposed of [false, true])
  test(`withIntegerProducts is as exact for tiny, huge and zero rows: transposed ${transposed}`, async () => {
    const x = drawn(4 * from).map(
      (value, index) => value * ([1e-9, 1, 1e6, 0][Math.floor(index / from)] ?? 1),
    );
    assert.ok((await errorOf(x, drawn(from * to), transposed)) < 0.02);
  });

test('withIntegerProducts does not saturate where all rotated values are the largest', async () => {
  const firstOfBlock = (channel: number): number => Number(channel % 32 === 0);
  const x = Float32Array.from({ length: from }, (_, index) => firstOfBlock(index));
  const values = Float32Array.from({ length: from * to }, (_, index) => firstOfBlock(Math.floor(index / to)));
  assert.ok((await errorOf(x, values, false)) < 0.02);
});

test('quantizedMatrices rounds the rotated weights to the nearest step, at any width and after any other matrix', () => {
  const sign = (bits: number): number => (bits === 0 ? 1 : -sign(bits & (bits - 1)));
  const shapes = [
    [96, 64],
    [32, 1],
    [3, 64],
    [64, 17],
    [50, 32],
    [32, 32],
  ];
  const values = shapes.map(([rows = 0, columns = 0], index) =>
    drawn(rows * columns).map((value) => value * (index === 5 ? 0 : 10 ** -index)),
  );
  const matrices = [false, true].flatMap((transposed) =>
    shapes.flatMap((shape, index) => {
      const [from = 0, to = 0] = transposed ? shape.toReversed() : shape;
      return from % 32
        ? []
        : { weight: { name: `${index}`, shape }, transposed, from, to, numbers: '', scales: '' };
    }),
  );
  const tensor = (name: string): Float32Array => values[Number(name)] as Float32Array;
  const all = [...quantizedMatrices(matrices, { tensor })];
  assert.equal(all.length, 8);
  for (const { matrix, numbers, scales } of all)
    for (const [column, scale] of scales.entries()) {
      const { weight, transposed, from, to } = matrix;
      const stored = (row: number): number =>
        tensor(weight.name)[transposed ? column * from + row : row * to + column] as number;
      const steps = Array.from({ length: from }, (_, row) => {
        const terms = Array.from({ length: 32 }, (_, at) => sign(row & at) * stored((row & ~31) + at));
        return terms.reduce((sum, term) => sum + term) / Math.sqrt(32) / scale;
      });
      assert.ok(steps.every((step, row) => Math.abs(step - (numbers[row * to + column] as number)) < 0.501));
      const limited = steps.flatMap((step, row) => [step, step + (steps[row ^ 1] as number)]);
      assert.equal(Math.round(Math.max(...limited.map(Math.abs))), weight.name === '5' ? 0 : 127);
    }
});
