import assert from 'node:assert/strict';
import fs, { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readFixture } from '../../../../test/tiny-checkpoints.ts';
import { createCachedModel } from '../../src/use/quantized-cache.ts';

test('createCachedModel keeps one valid copy of a downloaded model, if there is room', async (t) => {
  const disk = { bavail: 0, bsize: 1 };
  const { mock } = t.mock.method(fs, 'statfsSync', () => disk);
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    syncBuiltinESMExports();
  });
  const repository = join(temporaryFolder(t), 'models--a--b');
  const [snapshot, cache] = [join(repository, 'snapshots', 'a'.repeat(40)), join(repository, '.murmuration')];
  mkdirSync(snapshot, { recursive: true });
  const { checkpoint } = readFixture('llama');
  const reads = t.mock.method(checkpoint.tensors.get('model.norm.weight'), 'read').mock;
  let expected: unknown;
  async function quantizes(installation = 'new', path = snapshot): Promise<boolean> {
    reads.resetCalls();
    const model = await createCachedModel(path, checkpoint, { threads: 1, bits: 8 }, installation);
    const logits = await model.begin().read([[1, 2, 3]]);
    await model.close();
    expected ??= logits;
    assert.deepEqual(logits, expected);
    return reads.callCount() > 0;
  }
  assert.ok((await quantizes()) && (await quantizes()), 'a full disk');
  disk.bavail = 1e12;
  assert.ok((await quantizes('new', repository)) && (await quantizes('new', repository)), 'no download');
  assert.deepEqual([await quantizes('old'), await quantizes(), await quantizes()], [true, true, false]);
  writeFileSync(join(snapshot, 'config.json'), '{}');
  assert.ok(await quantizes(), 'changed files');
  assert.equal(readdirSync(cache).length, 1);
  writeFileSync(join(cache, readdirSync(cache)[0], 'graph'), 'cut');
  assert.deepEqual([await quantizes(), await quantizes(), await quantizes()], [true, true, false]);
  rmSync(cache, { recursive: true });
  writeFileSync(cache, '');
  assert.ok(await quantizes(), 'not writable');
});
