import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { plans, runTask } from '@murmuration/simulator';
import { scenarioTable } from '../../scripts/simulate/tables.ts';
import { sampleOf } from '../thorough.ts';

/** Seeds of each plan here; the suite has more. */
const seeds = 1;

test('plans have different names, and there are at least 25 with 10,000 nightly seeds', () => {
  assert.equal(new Set(plans.map(({ name }) => name)).size, plans.length);
  assert.ok(plans.length >= 25);
  const nightly = plans.reduce((sum, plan) => sum + plan.seeds.nightly, 0);
  assert.ok(nightly >= 10_000, `${nightly} seeds`);
});

const sampled = plans.filter(({ seeds: { sample } }) => sample > 0);

for (const plan of sampleOf(sampled, 12))
  test(`simulate keeps G1 to G8: ${plan.about}`, () => {
    for (let seed = 0; seed < Math.min(seeds, plan.seeds.sample); seed++) {
      const { problems } = runTask({ kind: 'seed', name: plan.name, seed });
      assert.deepEqual(problems, [], `murmur simulate ${plan.name} --seed ${seed}`);
    }
  });

test('SCENARIOS.md lists every scenario', () => {
  const file = new URL('../../packages/simulator/SCENARIOS.md', import.meta.url);
  assert.equal(readFileSync(file, 'utf8'), scenarioTable(), 'npm run simulator-tables writes it anew');
});
