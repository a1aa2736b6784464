import assert from 'node:assert/strict';
import { test } from 'node:test';
import { betterRoundInWords } from '../../src/terminal/next-steps.ts';

test('betterRoundInWords offers --best after a clear rise, but not to a private peer', () => {
  const at = (loss, privacy) =>
    betterRoundInWords({ outcome: { gain: {} }, heldOut: { loss, best: { round: 13, loss: 1 } }, privacy });
  assert.match(at(1.05), /round 13 .*--best/);
  assert.deepEqual([at(1.01), at(1.05, {})], [undefined, undefined]);
});
