import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { withOutputFile } from '../../src/predict/output-file.ts';

test('withOutputFile replaces a file only after success, and keeps it private', async (t) => {
  const folder = temporaryFolder(t);
  const path = join(folder, 'risks.csv');
  writeFileSync(path, 'old', { mode: 0o600 });
  const { mode } = statSync(path);
  const failing = withOutputFile(path, [], async (write) => {
    write('half');
    throw new Error('stopped');
  });
  await assert.rejects(failing, /stopped/);
  assert.deepEqual([readdirSync(folder), readFileSync(path, 'utf8')], [['risks.csv'], 'old']);
  await withOutputFile(path, [], async (write) => write('new'));
  assert.deepEqual([readFileSync(path, 'utf8'), statSync(path).mode], ['new', mode]);
});

test('withOutputFile refuses an input under any name, and a place in an input folder', async (t) => {
  const folder = temporaryFolder(t);
  const [data, link, other] = ['new.csv', 'link.csv', 'other.csv'].map((name) => join(folder, name));
  writeFileSync(data, '');
  symlinkSync(data, link);
  for (const [out, input] of [
    [data, data],
    [link, data],
    [data, link],
    [other, folder],
  ])
    await assert.rejects(withOutputFile(out, [input], assert.fail), /part of the data/);
});
