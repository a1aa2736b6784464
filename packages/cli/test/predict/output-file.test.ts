import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { withOutputFile } from '../../src/predict/output-file.ts';

const old = 'id,prediction,problem\n';

test('withOutputFile replaces a file only after success, and keeps it private', async (t) => {
  const folder = temporaryFolder(t);
  const path = join(folder, 'risks.csv');
  writeFileSync(path, old, { mode: 0o600 });
  const { mode } = statSync(path);
  const failing = withOutputFile(path, [], async (write) => {
    write('half');
    throw new Error('stopped');
  });
  await assert.rejects(failing, /stopped/);
  assert.deepEqual([readdirSync(folder), readFileSync(path, 'utf8')], [['risks.csv'], old]);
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

test('withOutputFile replaces only predictions or an empty file', async (t) => {
  const path = join(temporaryFolder(t), 'out.csv');
  const replace = (content: string) => {
    writeFileSync(path, content);
    return withOutputFile(path, [], async () => {});
  };
  for (const content of ['', old, '{"id":"1","prediction":2,"problem":null}\n']) await replace(content);
  for (const content of ['id,age\n', 'id,problem\n', '\nid', 'id,prediction,problem,notes\n']) {
    await assert.rejects(replace(content), /not an output of murmur predict/);
    assert.equal(readFileSync(path, 'utf8'), content);
  }
});
