import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { parseRunConfig } from '@murmuration/base';
import { amend, settingTable } from '@murmuration/run';
import { openStore } from '@murmuration/store';
import { reviewInWords } from '../../packages/cli/src/words/review-in-words.ts';
import { saveStatus } from '../../packages/peer/src/events/saved-status.ts';
import { amendedSettings } from '../../packages/run/src/amend/amended-settings.ts';
import { settingsOf } from '../../packages/run/src/run-of.ts';
import { amendableRun } from './amended-run.ts';

/** As `train` plans a table. */
const table = {
  rounds: 1_000_000,
  trusted: { earlyStopping: true, alwaysOn: true },
  defence: { weights: 'samples' },
  inner: {
    weightDecay: 1.6,
    decaySamples: 1_000,
    schedule: { kind: 'cosine', floor: 0.01, floorRound: 120, restarts: true },
  },
};

async function prepare(t: TestContext, options: object) {
  const directory = (await amendableRun(t, options)).run.store(0);
  async function review(wish: object) {
    const plans = [];
    const confirm = async (plan) => !plans.push(plan);
    await assert.rejects(amend({ directory, ...wish, confirm }), { code: 'not-confirmed' });
    return plans[0];
  }
  return { directory, review, run: await settingsOf(directory) };
}

for (const [kind, options] of Object.entries({ table, public: { pools: { roundMs: 500 } } }))
  test(`a setting amends a ${kind} run or draws a warning, and its current value changes nothing`, async (t) => {
    const { review, run } = await prepare(t, options);
    const { inner, round, delta, pools } = run;
    const values = {
      rounds: [undefined, 77],
      steps: [round.steps, 77],
      accumulate: [inner.accumulate, 7],
      learningRate: [inner.learningRate, 0.07],
      weightDecay: [inner.weightDecay, 0.07],
      schedule: ['cosine', 'wsd'],
      decayRounds: [undefined, 7],
      k: [delta.k, 77],
      bits: [delta.bits, 8],
      grace: [round.graceMs / 1_000, 77],
      founder: [run.founders, (await prepare(t, {})).run.founders],
      weights: [run.aggregation.weights ?? 'equal', 'text'],
      minRound: pools && [0.5, 7],
      anonymousShare: pools && [0.2, 0.7],
    };
    assert.deepEqual(
      Object.keys(values),
      Object.keys(settingTable).filter((name) => settingTable[name].amendable),
    );
    for (const [name, pair] of Object.entries(values).filter(([, pair]) => pair)) {
      const [same, other] = [await review({ [name]: pair[0] }), await review({ [name]: pair[1] })];
      assert.deepEqual([same.changes, same.warning], [[], undefined], name);
      assert.ok(other.changes.length > 0 || other.warning, name);
    }
  });

test('an amended schedule ends with --rounds, and never with the limit of early stopping', async (t) => {
  const { review, run } = await prepare(t, table);
  const scheduleAfter = (wish: object, before = run) =>
    amendedSettings(before, wish, [], { height: 49 }).inner.schedule;
  assert.deepEqual(scheduleAfter({ schedule: 'wsd' }), run.inner.schedule);
  assert.match(
    reviewInWords(await review({ schedule: 'wsd' })),
    /Warning: --schedule wsd needs a last round/,
  );
  assert.match((await review({ schedule: 'cosine', decayRounds: 7 })).warning, /ignoring --decay-rounds/);
  assert.equal(scheduleAfter({ schedule: 'wsd', rounds: 500 }).decayRounds, 100);
  assert.equal(scheduleAfter({ rounds: 500 }).floorRound, 450);
  assert.deepEqual(scheduleAfter({ rounds: 500 }, amendedSettings(run, { weights: 'equal' }, [])), {
    kind: 'cosine',
    floor: 0.01,
  });
});

test('a table keeps its weight decay with equal weights, and has a decay ahead', async (t) => {
  const { run } = await prepare(t, table);
  const { inner } = amendedSettings(run, { weights: 'equal' }, [], { height: 130, samples: 16_000 });
  assert.deepEqual(
    [inner.weightDecay, inner.schedule],
    [0.4, { kind: 'cosine', floor: 0.01, floorRound: 250 }],
  );
});

test('a review names the round in which privacy budgets end, if the amendment adds steps', async (t) => {
  const asked = await prepare(t, { rounds: 80, steps: 1, privacy: { asked: null } });
  assert.match(reviewInWords(await asked.review({ steps: 8 })), /budgets end at about round 11,/);
  assert.equal((await asked.review({ rounds: 200 })).budgetEnd, 81);
  for (const wish of [{ learningRate: 0.1 }, { steps: 8, rounds: 11 }])
    assert.equal((await asked.review(wish)).budgetEnd, undefined);
  const { directory, review } = await prepare(t, { rounds: 80, steps: 1 });
  assert.equal((await review({ steps: 8 })).budgetEnd, undefined);
  const store = openStore({ directory });
  saveStatus(store, { privacy: { roundsLeft: 40 } }, {});
  store.close();
  assert.equal((await review({ steps: 8 })).budgetEnd, 6);
});

test('k above 1,024 needs format 9, and the review names the peers that lack it', async (t) => {
  const { directory, review, run } = await prepare(t, table);
  const dense = amendedSettings(run, { k: 4_096 }, []);
  assert.deepEqual([amendedSettings(run, { k: 1_024 }, []).protocol, dense.protocol], [7, 9]);
  assert.throws(() => parseRunConfig({ ...dense, protocol: 7 }), /delta.k: .* before format 9, got 4096/);
  const met = [{ peer: run.founders[0], version: '0.8.0' }];
  const store = openStore({ directory });
  saveStatus(store, {}, { met });
  store.close();
  assert.deepEqual((await review({ k: 4_096 })).outdated, []);
});
