import assert from 'node:assert/strict';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { writeCardFile } from '../../../src/use/export/card-file.ts';

test('writeCardFile replaces an unedited card, and nothing else', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-card-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const path = join(folder, 'model.card.md');
  assert.deepEqual([writeCardFile(path, 'first\n'), writeCardFile(path, 'second\n')], [true, true]);
  appendFileSync(path, 'Approved.\n');
  assert.equal(writeCardFile(path, 'third\n'), false);
  assert.match(readFileSync(path, 'utf8'), /^second\n.*Approved\.\n$/s);
  writeFileSync(path, 'My notes.\n');
  assert.deepEqual([writeCardFile(path, 'third\n'), writeCardFile(folder, 'third\n')], [false, false]);
});
