import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, toHalves } from '@murmuration/base';
import { createGraphBuilder, withRunnableOpset } from '@murmuration/graph';
import { Tensor } from 'onnxruntime-node';
import { plainMatrices } from '../../src/graphs/matrices.ts';
import { rotatedMatrices } from '../../src/graphs/rotated-matrices.ts';
import { createWeights } from '../../src/graphs/weights.ts';
import { runGraph, tokensTensor } from './run-graph.ts';

const shape = { from: 160, to: 71, inputsFirst: false };
const random = createRandom('rotated');
const numbers = Int8Array.from({ length: 71 * 160 }, (_, at) => (at < 160 ? 0 : 254 * (random.unit() - 0.5)));
const scales = Float32Array.from({ length: 71 * 5 }, (_, at) => 1 + (at % 2));
const weight = Float32Array.from(numbers, (number, at) => number * scales[at >> 5]);
/** A row of zeros, one with an outlier, and a plain one. */
const rows = Float32Array.from({ length: 480 }, (_, at) => (at < 160 ? 0 : random.unit() - 0.5)).with(
  200,
  500,
);

async function resultsOf(create, { source = { read: () => weight }, fuses = false } = {}) {
  const graph = createGraphBuilder('test');
  const tensors = new Map([
    ['v', { shape: [71, 160], read: () => weight.toReversed() }],
    ['w', { shape: [71, 160], read: assert.fail, ...source }],
  ]);
  const matrices = create({ graph, weights: createWeights({ tensors }, graph) });
  const x = graph.input('x', 'float32', [3, 160]);
  if (fuses)
    matrices.fuse(
      x,
      ['v', 'w'].map((name) => [name, shape]),
    );
  for (const name of tensors.keys()) graph.output(matrices.product(x, name, shape, {}), 'float32', [3, 71]);
  graph.output(matrices.rows('w', [71, 160], graph.input('tokens', 'int64', [3, 1])), 'float32', [3, 1, 160]);
  const feeds = { x: new Tensor('float32', rows, [3, 160]), tokens: tokensTensor([[0], [5], [70]]) };
  return Object.values(await runGraph(withRunnableOpset(graph.model()), feeds)).flatMap((values) =>
    [0, 1, 2].map((row) => values.slice((row * values.length) / 3, ((row + 1) * values.length) / 3)),
  );
}

const given = await resultsOf(rotatedMatrices);

test('rotatedMatrices gives each row of products and tables within 1.5 %', async () => {
  for (const [row, exact] of (await resultsOf(plainMatrices)).entries())
    assert.ok(
      Math.hypot(...exact.map((value, at) => value - given[row][at])) <= 0.015 * Math.hypot(...exact),
      `row ${row}`,
    );
});

test('rotatedMatrices gives the same when fused, and from ranges or stored bytes', async () => {
  for (const how of [
    { fuses: true },
    { source: { readRange: (from, into) => into.set(weight.subarray(from, from + into.length)) } },
    { source: { readBytes: () => ({ numbers, scales: toHalves(scales) }) } },
  ])
    assert.deepEqual(await resultsOf(rotatedMatrices, how), given);
});
