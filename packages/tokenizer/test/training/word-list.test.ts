import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { boundary, listWords } from '../../src/training/word-list.ts';
import { anyText } from './any-text.ts';

test('listWords writes all words in UTF-8 between boundaries', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(anyText), (words) => {
      const { bytes } = listWords([new Map(words.map((word) => [word, 1]))]);
      const expected = words.flatMap((word) => [...new TextEncoder().encode(word), boundary]);
      assert.deepEqual([...bytes], [boundary, ...expected]);
    }),
    { numRuns: runsOf(1_000) },
  );
});

test('listWords lets a group weigh the same however much text it has', () => {
  const { weights } = listWords([
    new Map([['ab', 1_000]]),
    new Map([
      ['cd', 1],
      ['ef', 3],
    ]),
  ]);
  const [ab = 0, cd = 0, ef = 0] = weights;
  assert.ok(Math.abs((cd + ef) / ab - 1) < 1e-9);
  assert.equal(ef, 3 * cd);
});

test('listWords counts what groups share once', () => {
  const { weights, occurrences } = listWords([
    new Map([
      ['shared', 10],
      ['first!', 10],
    ]),
    new Map([
      ['shared', 20],
      ['second', 20],
    ]),
  ]);
  assert.equal(new Set(weights).size, 1);
  assert.deepEqual([...occurrences], [30, 10, 20]);
});

test('listWords keeps the sum of all weights exact', () => {
  const groups = Array.from({ length: 100 }, (_, at) => new Map([[`${'人'.repeat(20)}${at}`, at + 1]]));
  const { weights, bytes } = listWords(groups);
  const sum = weights.reduce((total, weight) => total + weight, 0) * (bytes.length / groups.length);
  assert.ok(weights.every(Number.isSafeInteger) && sum < Number.MAX_SAFE_INTEGER && sum > 2 ** 50);
});
