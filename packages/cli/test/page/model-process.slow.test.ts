import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createModelProcess } from '@murmuration/page';
import { textModel } from '@murmuration/peer';
import { found, limitsOf } from '@murmuration/run';

async function open(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-page-'));
  const model = createModelProcess(directory);
  t.after(() => {
    model.close();
    rmSync(directory, { recursive: true, force: true });
  });
  await found({ directory, name: 'ours', model: textModel({ context: 32, width: 32, layers: 1, heads: 2 }) });
  return { directory, model };
}

test('createModelProcess makes one sample for all who look within a minute', async (t) => {
  const { model } = await open(t);
  const [first, second] = await Promise.all([model.sample(), model.sample()]);
  assert.equal(first, second);
  assert.equal(first.round, 0);

  // A sampled text may end at once; four of them do not all.
  const samples = [first];
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + samples.length * 61_000);
  while (samples.length < 4) samples.push(await model.sample());
  assert.equal(new Set(samples).size, 4);
  assert.ok(samples.some(({ text }) => text.length > 0));
});

test('createModelProcess makes no sample where the owner gives the peer less memory than that takes', async (t) => {
  const { directory, model } = await open(t);
  await limitsOf(directory, { memoryBytesMax: 100e6 });
  await assert.rejects(model.sample(), /not enough memory to load a second copy/);
});
