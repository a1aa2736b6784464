import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { runMurmur } from '../murmur-process.ts';

test('murmur amend --set takes the keys that its flags repeat, and names them otherwise', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'murmur-amend-'));
  const store = ['--store', join(folder.path, 'peer')];
  await runMurmur('init', ...store, '--width', '8', '--layers', '1', '--heads', '1');
  for (const override of ['optimizer.batch=2', 'merge.k=default', 'nope=1']) {
    const { code, stderr } = await runMurmur('amend', ...store, '--set', override, '--yes');
    assert.equal(code, 2);
    assert.match(stderr, /only to .*merge\.k/);
  }
  const { stderr } = await runMurmur('amend', ...store, '--set', 'merge.steps=7', '--bits', '4', '--yes');
  assert.match(stderr, /round\.steps: \d+ → 7/);
  assert.match(stderr, /delta\.bits: \d → 4/);
});
