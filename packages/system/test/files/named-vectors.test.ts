import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { vectorBytes } from '@murmuration/base';
import { nameVector, readVector } from '../../src/files/named-vectors.ts';

const folder = mkdtempSync(join(tmpdir(), 'murmuration-files-'));
after(() => rmSync(folder, { recursive: true }));
const path = join(folder, 'vector');
const values = Float32Array.of(1, -2, 3);
const { cid } = nameVector(values);

test('readVector reads the values of that name', () => {
  writeFileSync(path, vectorBytes(values));
  assert.deepEqual(readVector(path, 3, cid), values);
});

test('readVector refuses other bytes and lengths, however absurd, before it makes room for them', () => {
  writeFileSync(path, vectorBytes(values));
  for (const length of [2, 4, 2 ** 50])
    assert.throws(() => readVector(path, length, cid), { code: 'bad-snapshot' });
  assert.throws(() => readVector(path, 3, nameVector(Float32Array.of(1, 2, 3)).cid), {
    code: 'bad-snapshot',
  });
  assert.throws(() => readVector(`${path}.missing`, 3, cid), { code: 'disk' });
});
