import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { exampleRun } from '@murmuration/base';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { planOfRun, privatePlanOf } from '../../src/private/private-plan.ts';
import { openProtection } from '../../src/private/protection.ts';

const privatePlan = { lotSize: 64, steps: 80, roundSteps: 1 };
const fixed = { ...exampleRun, founders: ['founder'], model: { frozen: {} }, batch: 8, rounds: 1_000 };
const early = { ...fixed, trusted: { earlyStopping: true } };
const pool = { ...fixed, pools: {} };

test('privatePlanOf replaces only settings that were not chosen for DP-SGD', () => {
  for (const run of [early, pool, { ...fixed, partOf: {} }])
    assert.deepEqual(privatePlanOf(run, 'guest'), privatePlan);
  assert.deepEqual(privatePlanOf(early, 'founder'), privatePlan);
  assert.equal(privatePlanOf({ ...pool, rounds: 20 }, 'guest').steps, 20);
  for (const run of [fixed, { ...pool, batch: privatePlan.lotSize }, { ...pool, data: { kind: 'arrays' } }])
    assert.deepEqual(privatePlanOf(run, 'guest'), planOfRun(run));
  assert.deepEqual(privatePlanOf(pool, 'founder'), planOfRun(pool));
});

for (const declaredUnits of [400, undefined])
  test(`a peer that began with the batches of a pool keeps its plan, with ${declaredUnits ?? 'counted'} units`, (t) => {
    const directory = temporaryFolder(t);
    const marks = BigUint64Array.from({ length: 400 }, (_, at) => BigInt(at + 1));
    const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };
    const privacy = { guarantee, ledger: join(directory, 'ledger'), declaredUnits };
    const open = (run) =>
      openProtection({
        privacy,
        run,
        self: 'guest',
        directory,
        units: { marks, contents: marks, count: 400 },
      });
    const before = open(fixed);
    before.pay(10);
    const after = open(pool);
    assert.deepEqual([after.state(), after.terms, after.lotSize], [before.state(), before.terms, 8]);
    assert.partialDeepStrictEqual(open(early).state(), {
      stepsLeft: privatePlan.steps,
      spent: before.budget.spent,
    });
  });
