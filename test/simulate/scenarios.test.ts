import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findIdle, plans, runTask } from '@murmuration/simulator';
import { isThorough, sampleOf } from '../thorough.ts';

test('plans have different names, and there are at least 25 with 10,000 nightly seeds', () => {
  assert.equal(new Set(plans.map(({ name }) => name)).size, plans.length);
  assert.ok(plans.length >= 25);
  const nightly = plans.reduce((sum, plan) => sum + plan.seeds.nightly, 0);
  assert.ok(nightly >= 10_000, `${nightly} seeds`);
});

/** `npm run test:all` runs all that `npm run simulate -- --suite sample` does; the mutants have their own test. */
const sampled = plans.filter(({ seeds: { sample } }) => sample > 0);

for (const plan of sampleOf(sampled, 12))
  test(`simulate keeps G1 to G8: ${plan.about}`, () => {
    const results = Array.from({ length: isThorough ? plan.seeds.sample : 1 }, (_, seed) =>
      runTask({ kind: 'seed', name: plan.name, seed }),
    );
    for (const { problems, seed } of results)
      assert.deepEqual(problems, [], `murmur simulate ${plan.name} --seed ${seed}`);
    if (isThorough) assert.deepEqual(findIdle(results), []);
  });
