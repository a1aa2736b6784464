import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { bankingRows } from '../../scripts/bench/exchanges.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('tuning and reporting share no class', (t) => {
  const folder = temporaryFolder(t);
  const classes = Array.from({ length: 77 }, (_, at) => `class_${10 + at}`);
  writeFileSync(
    join(folder, 'banking77-train.csv'),
    `text,category\n${classes.map((name) => `"a, b",${name}\n`).join('')}`,
  );
  const found = [true, false].map((isTuning) =>
    bankingRows(folder, 'train', isTuning).map(([, name]) => name),
  );
  assert.deepEqual(found, [classes.slice(0, 38), classes.slice(38)]);
});
