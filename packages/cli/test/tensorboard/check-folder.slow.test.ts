import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkTensorboardFolder } from '../../src/tensorboard/check-folder.ts';
import { runMurmur } from '../murmur-process.ts';

test('a --tensorboard that cannot be written is refused before anything else, and the check leaves nothing', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-tensorboard-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  writeFileSync(join(folder, 'file'), '');
  const options = ['--store', join(folder, 'run'), '--tensorboard', join(folder, 'file', 'logs')];
  for (const words of [['start'], ['train', join(folder, 'no-model')]]) {
    const { code, stderr } = await runMurmur(...words, ...options);
    assert.equal(code, 2);
    assert.match(stderr, /Cannot write TensorBoard logs to .*logs: .*Pass --tensorboard/);
  }
  checkTensorboardFolder(join(folder, 'new', 'logs'));
  assert.deepEqual(readdirSync(folder), ['file']);
});
