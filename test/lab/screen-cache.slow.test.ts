import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createPackedLoss } from '@murmuration/training';
import { createPackedTraining } from '../../packages/training/src/graph/packed-program.ts';
import {
  differenceOf,
  fillRows,
  openModel,
  type Row,
  rowsOf,
} from '../../packages/training/test/graph/open-model.ts';
import { type ActivationCache, openActivationCache } from '../../scripts/lab/screen/activation-cache.ts';
import { withCachedLayers } from '../../scripts/lab/screen/cached-layers.ts';
import { fc } from '../properties.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { readFixture } from '../tiny-checkpoints.ts';

/** Several passes, with shared prefixes. */
const size = { batch: 16, context: 60 };
const [rows = []] = await fc.sample(fc.noBias(rowsOf(size)), { seed: 1, numRuns: 1 });

const modelOf = (name: string, target = '.1.', rank = 2) =>
  openModel(readFixture(name).checkpoint, { trains: { kind: 'lora', rank, targets: [target] } }, size);
type Opened = ReturnType<typeof modelOf>;

const cached = (init: Opened, cache = openActivationCache(':memory:'), weightsId = 'a'): Opened => ({
  ...init,
  packed: withCachedLayers({ ...init, cache, weightsId }),
});

async function stepOf(init: Opened, batch: readonly Row[] = rows) {
  const gradient = new Float32Array(init.parameters.length);
  const program = await createPackedTraining({ ...init, gradient });
  const inputs = fillRows(program.inputs, batch);
  return { loss: await program.run(0), gradient, inputs };
}

for (const [name, target] of [
  ['llama', '.1.'],
  ['llama', '.1.mlp'],
  ['granite', '.1.'],
] as const)
  test(`withCachedLayers gives the whole model's loss and gradient: ${name}, ${target}`, async () => {
    const whole = modelOf(name, target);
    const cut = cached(whole);
    assert.ok(!cut.packed.model.graph.nodes.some(({ inputs }) => inputs.join().includes('layers.0.')));
    const [expected, got] = [await stepOf(whole), await stepOf(cut)];
    assert.ok(expected.gradient.some((value) => value !== 0));
    assert.ok(differenceOf(got.gradient, expected.gradient) < 1e-4);
    const validation = await (await createPackedLoss(cut)).run(cut.parameters, got.inputs);
    for (const loss of [got.loss, ...validation]) assert.ok(Math.abs(loss / expected.loss - 1) < 1e-5);
  });

test('withCachedLayers gives the same bits whatever filled the cache, and serves only the same lower layers', async (test) => {
  const file = join(temporaryFolder(test), 'cache');
  const first = openActivationCache(file);
  await stepOf(cached(modelOf('llama'), first), rows.slice(5));
  await stepOf(cached(modelOf('llama', '.1.', 4), first));
  first.close();
  const second = openActivationCache(file);
  const full: ActivationCache = { ...second, get: (key) => second.get(key, () => assert.fail('a miss')) };
  assert.deepEqual(await stepOf(cached(modelOf('llama'), full)), await stepOf(cached(modelOf('llama'))));
  await assert.rejects(stepOf(cached(modelOf('llama'), full, 'other weights')), /a miss/);
  await assert.rejects(stepOf(cached(modelOf('llama', '.1.mlp'), full)), /a miss/);
  second.close();
});

test('withCachedLayers refuses a model whose first layer trains', () => {
  assert.throws(() => cached(modelOf('llama', 'q_proj')), /Adapt only upper layers/);
});

test('openActivationCache drops the oldest entries beyond its maximum', async () => {
  const cache = openActivationCache(':memory:', 8);
  const get = async (key: string, value: number) =>
    (await cache.get(key, async () => Float32Array.of(value)))[0];
  for (const key of 'abc') await get(key, 1);
  assert.deepEqual([await get('c', 2), await get('b', 2), await get('a', 2)], [1, 1, 2]);
});
