import assert from 'node:assert/strict';
import { test } from 'node:test';
import { densestK, freshOptions } from '../../src/train/fresh/recipe.ts';

test("densestK is 1,024 up to 50 million parameters, and falls to init's 64", () => {
  assert.deepEqual([0.9e6, 100e6, 200e6, 1e9, 70e9].map(densestK), [1_024, 512, 256, 64, 64]);
});

test('freshOptions lowers the learning rate of wide models, and does not raise that of narrow ones', () => {
  const [narrow, usual, wide] = [32, 128, 512].map((width) => freshOptions({ width }).learningRate);
  assert.equal(narrow, usual);
  assert.equal(wide, Number(usual) / 4);
});
