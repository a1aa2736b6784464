import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';

test('the generated reference is up to date, and describes every event and error code', () => {
  const script = join(import.meta.dirname, '../scripts/reference.ts');
  const { status, stderr } = spawnSync(
    process.execPath,
    ['--conditions=murmuration-source', script, '--check'],
    { encoding: 'utf8', timeout: 280_000 },
  );
  assert.ok(status === 0, stderr);
});
