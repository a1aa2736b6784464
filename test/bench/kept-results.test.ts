import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { resultsFolder } from '../../scripts/bench/kept-results.ts';

test('resultsFolder changes with the code and the inputs, and with nothing else', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'murmuration-kept-'));
  t.after(() => rmSync(root, { recursive: true }));
  const edit = (file: string): void => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    appendFileSync(join(root, file), 'x');
  };
  const folder = (points = 1): string => resultsFolder('keep', { points }, root);
  const code = ['packages/a/src/deep/a.ts', 'scripts/bench/a/a.ts', 'package-lock.json'];
  const other = ['packages/a/test/a.test.ts', 'packages/a/dist/a.js', 'scripts/bench/a/README.md'];
  for (const file of code) edit(file);
  for (const file of [...code, ...other]) {
    const before = folder();
    edit(file);
    assert.equal(folder() !== before, code.includes(file), file);
  }
  assert.notEqual(folder(2), folder(1));
});
