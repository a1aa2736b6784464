import assert from 'node:assert/strict';
import { test } from 'node:test';
import { secretRandomness } from '@murmuration/training';
import { createLots } from '../../src/private/lots.ts';
import { distance, longContext, stepOf, unitsOf } from './private-step.ts';

test('many units at once give the gradient that one at a time gives, whatever the batch', async () => {
  const alone = await stepOf(1);
  assert.ok(alone.norm > 0.01 && alone.norm <= 0.5, `${alone.norm}`);
  for (const batch of [4, 8, 16]) {
    const together = await stepOf(batch);
    const error = distance(alone.mean, together.mean) / alone.norm;
    assert.ok(error < 1e-5, `${error} with batches of ${batch}`);
  }
});

test('that holds for long windows, too', async () => {
  const [alone, together] = [
    await stepOf(1, { context: longContext }),
    await stepOf(4, { context: longContext }),
  ];
  assert.ok(distance(alone.mean, together.mean) / alone.norm < 1e-5);
});

test('noise has the deviation that the budget asks for', async () => {
  const [plain, noisy] = [await stepOf(8), await stepOf(8, { noise: 2 })];
  const expected = (2 * 0.5 * Math.sqrt(plain.mean.length)) / unitsOf(0).count;
  const found = distance(plain.mean, noisy.mean);
  assert.ok(Math.abs(found / expected - 1) < 0.03, `${found} instead of ${expected}`);
});

test('a block that is applied within a lot changes none of its gradients', async () => {
  const moved = await stepOf(4, { between: ({ parameters }) => parameters.reverse() });
  assert.deepEqual(moved.mean, (await stepOf(4)).mean);
});

test('a step that is given up leaves no rest of its lot for the next', async () => {
  const again = await stepOf(4, { between: (_, learner) => learner.discard() });
  assert.deepEqual(again.mean, (await stepOf(4)).mean);
});

test('lots of any usual size take the same number of micro-batches', async () => {
  const units = { ...unitsOf(0), count: 1_000, marks: new BigUint64Array(1_000), fill: () => undefined };
  for (const size of [0, 1, 16, 27]) {
    const randomness = { ...secretRandomness, drawLot: () => [...Array(size).keys()] };
    const lots = createLots(units, { rate: 0.016, lotSize: 16, batch: 4, randomness });
    const counts = [];
    do {
      await lots.fill({});
      counts.push(lots.weights.reduce((sum, weight) => sum + weight));
    } while (!lots.isStepWhole);
    assert.deepEqual([counts.length, counts.reduce((sum, count) => sum + count)], [7, size]);
  }
});
