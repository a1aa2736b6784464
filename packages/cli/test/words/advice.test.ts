import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunError } from '@murmuration/run';
import { advise } from '../../src/words/advice.ts';

test('advise joins a message and its advice with one punctuation mark', () => {
  for (const [said, advice, message] of [
    ['It failed.', ' Try again.', 'It failed. Try again.'],
    ['It failed (2 of 3)', ' Try again.', 'It failed (2 of 3). Try again.'],
    ['It failed.', '; try again', 'It failed; try again'],
    ['It failed.', '', 'It failed.'],
  ] as const)
    assert.throws(() => advise('not-retired', advice)(new RunError(said, { code: 'not-retired' })), {
      message,
    });
});
