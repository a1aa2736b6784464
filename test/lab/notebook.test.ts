import assert from 'node:assert/strict';
import { statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { complete, outcomesIn } from '../../scripts/lab/notebook.ts';
import { folderOf } from './setting.ts';

const entries = ['a', 'b', 'c'].map((key) => ({ key }));

test('complete repeats only a failed trial and one whose line is torn', async (t) => {
  const folder = folderOf(t);
  await complete(folder, entries, async ({ key }) => (key === 'b' ? undefined : { call: 1 }));
  const file = join(folder, 'trials.jsonl');
  truncateSync(file, statSync(file).size - 3);
  await complete(folder, entries, async () => ({ call: 2 }));
  assert.deepEqual(Object.fromEntries(outcomesIn(folder)), {
    a: { call: 1 },
    b: { call: 2 },
    c: { call: 2 },
  });
});

for (const [title, outcome, expected] of [
  ['waits for', {}, 'bc'],
  ['takes over', undefined, 'bca'],
])
  test(`a second worker runs the free trials, and ${title} the first one's`, async (t) => {
    const folder = folderOf(t);
    const { promise, resolve } = Promise.withResolvers();
    const first = complete(folder, entries.slice(0, 1), () => promise);
    let ran = '';
    await complete(folder, entries, async ({ key }) => {
      ran += key;
      if (key === 'c') resolve(outcome);
      return {};
    });
    assert.deepEqual([ran, outcomesIn(folder).size], [expected, 3]);
    await first;
  });
