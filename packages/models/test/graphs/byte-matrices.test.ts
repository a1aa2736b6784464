import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHalves } from '@murmuration/base';
import { createGraphBuilder } from '@murmuration/graph';
import { byteMatrices, toBytes } from '../../src/graphs/byte-matrices.ts';
import { createWeights } from '../../src/graphs/weights.ts';

test('toBytes rounds each block to its largest value, in padded rows and across pieces', () => {
  for (const [rows, inputs] of [
    [3, 5],
    [300, 32],
    [4_100, 40],
  ]) {
    const weight = Float32Array.from({ length: rows * inputs }, (_, at) => (at < inputs ? 0 : Math.sin(at)));
    const { values, scales } = toBytes(weight, inputs);
    const blocks = Math.ceil(inputs / 32);
    assert.equal(scales.length, rows * blocks);
    for (const [index, scale] of scales.entries()) {
      const row = weight.subarray(Math.floor(index / blocks) * inputs).subarray(0, inputs);
      const block = Array.from({ length: 32 }, (_, at) => row[32 * (index % blocks) + at] ?? 0);
      const largest = Math.max(...block.map(Math.abs));
      assert.equal(scale, Math.fround(largest / 127));
      assert.ok(
        block.every(
          (value, at) => values[32 * index + at] === Math.round(128 + value * (127 / (largest || 1))),
        ),
      );
    }
  }
});

test('byteMatrices stores the same from ranges or stored bytes, without reading the whole matrix', () => {
  const numbers = Int8Array.from({ length: 64 }, (_, at) => 8 * (at % 32) - 127);
  const weight = Float32Array.from(numbers, (number, at) => number * (at < 32 ? 0.5 : 2));
  function storedFrom(source) {
    const graph = createGraphBuilder('test');
    const tensors = new Map([['w', { shape: [2, 32], read: assert.fail, ...source }]]);
    byteMatrices({ graph, weights: createWeights({ tensors }, graph) }).rows(
      'w',
      [2, 32],
      graph.input('tokens', 'int64', [1, 1]),
    );
    return graph.model().graph.initializers;
  }
  const expected = storedFrom({ read: () => weight });
  assert.deepEqual(storedFrom({ readRange: (from, into) => into.set(weight.subarray(from)) }), expected);
  assert.deepEqual(
    storedFrom({ readBytes: () => ({ numbers, scales: toHalves(Float32Array.of(0.5, 2)) }) }),
    expected,
  );
});
