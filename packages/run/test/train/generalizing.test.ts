import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paceOf } from '../../src/train/recipes/generalizing.ts';

test('little text gets KL regularization eight times an epoch, and much text once in 1,024 tokens', () => {
  const periodOf = (textTokens) =>
    paceOf({ conversations: 0, lengths: [], conversationTokens: 0, textTokens }).replayEvery;
  assert.deepEqual([40, 1_100, 4_900, 25_000, 50_000, 1e6].map(periodOf), [1, 1, 4, 8, 4, 2]);
});
