import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findIdle, plans, runTask } from '@murmuration/simulator';
import { isThorough } from '../thorough.ts';

test('plans have different names, and there are at least 25 with 10,000 nightly seeds', () => {
  assert.equal(new Set(plans.map(({ name }) => name)).size, plans.length);
  assert.ok(plans.length >= 25);
  const nightly = plans.reduce((sum, plan) => sum + plan.seeds.nightly, 0);
  assert.ok(nightly >= 10_000, `${nightly} seeds`);
});

/** The scenarios of `npm test`, one seed each. */
const quick = [
  'calm',
  'two-dead-of-seven',
  'unnoticed-restart',
  'cut-and-crashes',
  'restored-founders',
  'coming-and-going',
  'observing-founders-3',
  'time-zones',
  'turns',
  'pool-full',
  'host-dies',
  'crowd-flood',
  'roll-back',
  'mute-voter',
  'copied-delta',
  'blind-votes',
  'all-there-4',
];

/** Seeds that have failed. */
const regressions = [
  { name: 'consortium', seed: 38, about: 'a site of a star misses a proposal, and catches up from the hub' },
  {
    name: 'coordinator-away',
    seed: 14,
    about: 'undecided views beside a full ring of contributions, seed 14',
  },
  {
    name: 'coordinator-away',
    seed: 26,
    about: 'undecided views beside a full ring of contributions, seed 26',
  },
];

/** `npm run test:all` runs all that `npm run simulate -- --suite sample` does; the mutants have their own test. */
const sampled = plans.filter(({ seeds: { sample } }) => sample > 0);

test('plans include every scenario that npm test names', () => {
  for (const name of quick)
    assert.ok(
      sampled.some((plan) => plan.name === name),
      name,
    );
});

for (const { name, seed, about } of regressions)
  test(`simulate keeps G1 to G8: ${about}`, () => {
    assert.deepEqual(
      runTask({ kind: 'seed', name, seed }).problems,
      [],
      `murmur simulate ${name} --seed ${seed}`,
    );
  });

for (const plan of sampled.filter(({ name }) => isThorough || quick.includes(name)))
  test(`simulate keeps G1 to G8: ${plan.about}`, () => {
    const results = Array.from({ length: isThorough ? plan.seeds.sample : 1 }, (_, seed) =>
      runTask({ kind: 'seed', name: plan.name, seed }),
    );
    for (const { problems, seed } of results)
      assert.deepEqual(problems, [], `murmur simulate ${plan.name} --seed ${seed}`);
    if (isThorough) assert.deepEqual(findIdle(results), []);
  });
