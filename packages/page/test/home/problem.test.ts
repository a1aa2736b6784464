import assert from 'node:assert/strict';
import { test } from 'node:test';
import { adviceIn, withHint } from '@murmuration/base';
import { inHomeWords } from '../../src/home/problem.ts';

test('the home screen shows a problem without its hint, and all else as it is', () => {
  const message = withHint('Warning: /notes/a. Hint: b --draft.md is garbled', 'Pass --exclude.');
  assert.equal(adviceIn(message).remedy, 'Pass --exclude.');
  assert.equal(inHomeWords(message), '/notes/a. Hint: b --draft.md is garbled.');
  for (const whole of ['/notes/a --draft.md: the text is garbled', 'Start with --privacy-spent EPSILON.'])
    assert.equal(inHomeWords(whole), whole);
});
