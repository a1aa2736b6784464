import assert from 'node:assert/strict';
import { test } from 'node:test';
import { plans, runTask } from '@murmuration/simulator';
import { isThorough } from '../thorough.ts';

test('plans have different names, and there are at least 25 with 10,000 nightly seeds', () => {
  assert.equal(new Set(plans.map(({ name }) => name)).size, plans.length);
  assert.ok(plans.length >= 25);
  const nightly = plans.reduce((sum, plan) => sum + plan.seeds.nightly, 0);
  assert.ok(nightly >= 10_000, `${nightly} seeds`);
});

/** The sample of scenarios. */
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

/** The release suite adds the scenarios with more members, which are dear, and more seeds of each. */
const sampled = plans.filter(({ seeds, scenario }) => seeds.sample > 0 && scenario.members < 16);

test('plans include every scenario of the sample', () => {
  for (const name of quick)
    assert.ok(
      sampled.some((plan) => plan.name === name),
      name,
    );
});

const firstSeeds = sampled
  .filter(({ name }) => isThorough || quick.includes(name))
  .map(({ name, about }) => ({ name, seed: 0, about }));

for (const { name, seed, about } of [...regressions, ...firstSeeds])
  test(`simulate keeps G1 to G8: ${about}`, () => {
    const { problems } = runTask({ kind: 'seed', name, seed });
    assert.deepEqual(problems, [], `npm run -s simulate -- ${name} --seed ${seed}`);
  });
