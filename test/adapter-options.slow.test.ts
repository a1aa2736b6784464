/** Adapters beside a model that has learned already want other settings than a fresh model. */
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { type Cid, decodeRunConfig, type RunConfig, runDefaults } from '@murmuration/base';
import { adapterDeltas, adapterOptimizer, adapterOptions } from '@murmuration/recipe/presets';
import { openStore } from '@murmuration/store';
import { runMurmur } from '../packages/cli/test/murmur-process.ts';
import { readFixture } from '../packages/models/test/setting.ts';

describe('murmur init --model', () => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-adapters-'));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const model = join(directory, 'llama');
  mkdirSync(model);
  for (const [name, bytes] of readFixture('llama')) writeFileSync(join(model, name), bytes);

  async function founded(name: string, ...options: string[]): Promise<RunConfig> {
    const folder = join(directory, name);
    await runMurmur('init', '--store', folder, '--model', model, ...options);
    const store = openStore({ directory: folder, readOnly: true });
    try {
      return decodeRunConfig((await store.getBlob(store.runId as Cid)) as Uint8Array);
    } finally {
      store.close();
    }
  }

  test('takes what suits adapters for them, and what is given before that', async () => {
    const { inner, round, delta } = await founded('adapters', '--train', 'lora', '--k', '32');
    assert.equal(inner.learningRate, adapterOptions.learningRate);
    assert.equal(round.steps, adapterOptions.steps);
    assert.deepEqual(inner.optimizer, adapterOptimizer);
    assert.equal(delta.k, 32);
    assert.deepEqual([delta.feedback, delta.ahead], [adapterDeltas.feedback, adapterDeltas.ahead]);
  });

  test('takes the defaults of all runs where the weights themselves train', async () => {
    const { inner, delta } = await founded('weights');
    assert.equal(inner.learningRate, runDefaults.inner.learningRate);
    assert.deepEqual([delta.k, delta.feedback], [runDefaults.k, runDefaults.feedback]);
  });
});
