import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { cidOf } from '@murmuration/base';
import { type DeltaFile, withDeltaBytes } from '../src/process/delta-files.ts';

test('withDeltaBytes reads a file once, leaves other arguments alone, and names a file that is gone', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'murmuration-delta-files-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const bytes = Uint8Array.of(1, 2, 3);
  const file: DeltaFile = {
    kind: 'delta-file',
    blob: cidOf(bytes),
    path: join(directory, 'delta'),
    length: 3,
  };
  assert.throws(() => withDeltaBytes(file), { code: 'missing-blob' });
  writeFileSync(file.path, bytes.subarray(1));
  assert.throws(() => withDeltaBytes(file), { code: 'missing-blob' });
  writeFileSync(file.path, bytes);
  const read = withDeltaBytes(file) as Uint8Array;
  assert.deepEqual(read, bytes);
  const map = withDeltaBytes(
    new Map<string, unknown>([
      ['file', file],
      ['bytes', bytes],
    ]),
  ) as Map<string, Uint8Array>;
  assert.equal(map.get('file')?.buffer, read.buffer);
  assert.equal(map.get('bytes'), bytes);
  for (const other of [undefined, null, 7, { kind: 'text' }]) assert.equal(withDeltaBytes(other), other);
});
