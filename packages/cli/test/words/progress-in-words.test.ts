import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readingLine } from '../../src/words/progress-in-words.ts';

test('readingLine tells how far text is read, and the time left once it is known', () => {
  const progress = { doneBytes: 12e9, totalBytes: 100e9, secondsLeft: 7_500 };
  assert.equal(readingLine(progress), 'reading data: 12.0 GB of 100 GB, 12 %, 2 h 5 min left');
  assert.equal(
    readingLine({ doneBytes: 0, totalBytes: 0, secondsLeft: undefined }),
    'reading data: 0 B of 0 B, 0 %',
  );
});
