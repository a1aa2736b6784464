import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readAs, reasonFor } from './setting.ts';

const nested = (depth: number): string => `${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}`;

test('JSON that is nested too deeply is skipped with the limit, in every format', async (t) => {
  const deep = nested(50_000);
  const files = {
    'a.json': deep,
    'a.jsonl': `{"text":"a"}\n${deep}\n${deep}\n`,
    'a.ipynb': `{"cells":[${deep}]}`,
  };
  for (const [name, content] of Object.entries(files))
    assert.match((await reasonFor(t, name, content)) ?? '', /nested more than 1000 deep/, name);
  assert.deepEqual((await readAs(t, 'a.json', `{"text":"kept","b":${nested(999)}}`)).texts, ['kept']);
});
