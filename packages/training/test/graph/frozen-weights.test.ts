import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nameBlob } from '@murmuration/base';
import { createGraphBuilder, type FrozenWeight, readWeights, storeWeights } from '@murmuration/graph';
import { openNamed } from '@murmuration/system';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { openFrozenWeights } from '../../src/graph/frozen-weights.ts';

const weights: readonly FrozenWeight[] = [
  { name: 'halves', shape: [3, 3], bits: 16 },
  { name: 'nibbles', shape: [3, 64], bits: 4 },
  { name: 'floats', shape: [300, 300] },
  { name: 'bytes', shape: [3, 32], bits: 8 },
];
const blob = storeWeights(weights, {
  tensor(name) {
    const [rows = 0, columns = 0] = weights.find((weight) => weight.name === name)?.shape ?? [];
    return Float32Array.from({ length: rows * columns }, (_, index) => Math.sin(index + name.length));
  },
});

function openFile(t: TestContext, bytes: Uint8Array) {
  const graph = createGraphBuilder('frozen');
  for (const { name, shape } of weights) graph.input(name, 'float32', shape);
  const path = join(temporaryFolder(t), 'frozen');
  writeFileSync(path, bytes);
  const model = graph.model({ 'murmuration.frozen': JSON.stringify(weights) });
  return openFrozenWeights(model, openNamed(path, blob.length, nameBlob(blob).cid));
}

test('openFrozenWeights reads single weights from a file, and loads it only for a graph', (t) => {
  const frozen = openFile(t, blob);
  for (const { name } of weights)
    assert.deepEqual(frozen.tensor(name), readWeights(weights, blob).tensor(name));
  assert.throws(() => frozen.tensor('other'), { code: 'bad-request' });
  assert.equal(frozen.unloadedBytes, blob.length);
  assert.deepEqual(frozen.feeds.floats?.data, frozen.tensor('floats'));
  assert.equal(frozen.unloadedBytes, 0);
});

test('openFrozenWeights refuses a file of another length at once, and a damaged one at its first use', (t) => {
  assert.throws(() => openFile(t, blob.subarray(1)), { code: 'bad-snapshot' });
  const frozen = openFile(t, blob.with(-1, (blob.at(-1) ?? 0) ^ 1));
  assert.throws(() => frozen.tensor('halves'), { code: 'bad-snapshot' });
  assert.throws(() => frozen.feeds, { code: 'bad-snapshot' });
});
