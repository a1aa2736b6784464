import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownOutcomeRows } from '../../src/words/own-outcome-in-words.ts';

test('ownOutcomeRows matches the verb to the count of passages', () => {
  for (const [completed, passages, text] of [
    [1, 1, /1 of 1 training passage is /],
    [0, 1, /0 of 1 training passage is /],
    [1, 3, /1 of 3 training passages is /],
    [2, 3, /2 of 3 training passages are /],
  ] as const) {
    const recitation = { training: { completed, passages }, heldOut: { completed: 0, passages: 0 } };
    assert.match(ownOutcomeRows({ recitation }).join(), text);
  }
});

test('ownOutcomeRows does not reassure an owner whose text has no passage to test', () => {
  const none = { completed: 0, passages: 0 };
  const rows = ownOutcomeRows({ recitation: { training: none, heldOut: none } });
  assert.match(rows.join(), /not tested: .*may still repeat it/);
});

test('ownOutcomeRows does not call a higher loss a gain', () => {
  const nameFor = (bitsPerByte: number) =>
    ownOutcomeRows({ gain: { before: 2, bitsPerByte, bytes: 9 } })[0]?.[0];
  assert.deepEqual([1.9, 2.1].map(nameFor), ['gain', 'worse']);
});
