/** The seeds of `npm run simulate -- --suite sample`. `scenarios.slow.test.ts` runs the first of all but the largest scenarios. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findIdle, plans, runTask } from '@murmuration/simulator';

for (const { name, about, seeds } of plans.filter(({ seeds: { sample } }) => sample > 0))
  test(`simulate keeps G1 to G8 with ${seeds.sample} seeds: ${about}`, () => {
    const results = Array.from({ length: seeds.sample }, (_, seed) => runTask({ kind: 'seed', name, seed }));
    for (const { problems, seed } of results)
      assert.deepEqual(problems, [], `npm run -s simulate -- ${name} --seed ${seed}`);
    assert.deepEqual(findIdle(results), []);
  });
