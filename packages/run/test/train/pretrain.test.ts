import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pretrainingRecipe } from '../../src/train/tasks/pretrain.ts';

test("pretrainingRecipe has k 1,024 up to 50 million parameters, and falls to init's 64", () => {
  assert.deepEqual(
    [0.9e6, 100e6, 200e6, 1e9, 70e9].map((count) => pretrainingRecipe({}, count).k),
    [1_024, 512, 256, 64, 64],
  );
});

test('pretrainingRecipe lowers the learning rate of wide models, and does not raise that of narrow ones', () => {
  const [narrow, usual, wide] = [32, 128, 512].map((width) => pretrainingRecipe({ width }, 1e6).learningRate);
  assert.equal(narrow, usual);
  assert.equal(wide, Number(usual) / 4);
});
