import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { float32Tensor } from '@murmuration/graph';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { createWeightFiles } from '../../src/runtime/weight-files.ts';

test('createWeightFiles keeps no values in memory, and removes its folder and those of dead processes', (t) => {
  const parent = temporaryFolder(t);
  const other = createWeightFiles(parent);
  mkdirSync(join(parent, `murmuration-weights-${spawnSync(process.execPath, ['--version']).pid}-killed`));
  const files = createWeightFiles(parent);
  const { data, location } = files.put(float32Tensor('large', Array<number>(4_096).fill(1)));
  assert.deepEqual([data.length, readdirSync(files.folder)], [0, [location]]);
  files.remove();
  assert.deepEqual(readdirSync(parent), [basename(other.folder)]);
});

test('createWeightFiles names the folder that it cannot write to', (t) => {
  const parent = join(temporaryFolder(t), 'missing');
  assert.throws(() => createWeightFiles(parent), { code: 'disk', message: /TMPDIR.*missing/ });
});
