import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { tasks, writeExchanges } from '../../scripts/bench/throughput/exchanges.ts';
import { equalRounds } from '../../scripts/bench/throughput/training.ts';
import { temporaryFolder } from '../temporary-folder.ts';

test('equalRounds gives different plans the same examples', () => {
  const plans = [
    { batch: 6, accumulate: 2, steps: 3 },
    { batch: 8, accumulate: 1, steps: 1 },
  ];
  assert.deepEqual(equalRounds(plans, 300), [8, 36]);
  assert.deepEqual(equalRounds(plans, 8), [2, 9]);
});

test('tuning and reporting share no class', (t) => {
  const folder = temporaryFolder(t);
  const classes = Array.from({ length: 77 }, (_, at) => `class_${10 + at}`);
  writeFileSync(
    join(folder, 'banking77-train.csv'),
    `text,category\n${classes.map((name) => `"a, b",${name}\n`).join('')}`,
  );
  const found = [true, false].map((isTuning) => tasks.banking?.(folder, isTuning).map(([, name]) => name));
  assert.deepEqual(found, [classes.slice(0, 38), classes.slice(38)]);
});

test('no peer has a held-out prompt, even with another answer', (t) => {
  const all = Array.from({ length: 100 }, (_, at) => [`prompt ${at % 25}`, `answer ${at}`] as const);
  const { files, heldOut } = writeExchanges(temporaryFolder(t), all, 10, byteTokenizer);
  const promptsIn = (file: string): string[] => readFileSync(file, 'utf8').match(/prompt \d+/g) ?? [];
  assert.deepEqual(
    [...files, heldOut].map((file) => promptsIn(file).length),
    [10, 10, 10, 10],
  );
  assert.ok(new Set(files.flatMap(promptsIn)).isDisjointFrom(new Set(promptsIn(heldOut))));
});
