import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectSets } from '../../src/commands/setting-parsers.ts';

test('collectSets takes a set with or without a limit, and no other word behind the colon', () => {
  const sets = ['manners:95%', 'texts/novel.txt:2.5', 'C:\\novel.txt', 'fluency'];
  assert.deepEqual(
    sets.flatMap((text) => collectSets(text)),
    [
      { path: 'manners', limit: '95%' },
      { path: 'texts/novel.txt', limit: 2.5 },
      { path: 'C:\\novel.txt' },
      { path: 'fluency' },
    ],
  );
  for (const text of ['manners:abc%', 'manners:', 'novel.txt:1,5', 'novel.txt:-1'])
    assert.throws(
      () => collectSets(text),
      /limit after the colon must be a number or a percentage, such as 2\.5 or 95%/,
      text,
    );
});
