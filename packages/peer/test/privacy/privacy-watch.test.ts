import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exampleRun, parseRunConfig } from '@murmuration/base';
import { PrivacyWatch } from '../../src/privacy/privacy-watch.ts';

const guarantee = { epsilon: 8, delta: 1e-6, unit: 'document' };
const claim = { ...guarantee, mechanism: 'gaussian' };
const ordinary = parseRunConfig(exampleRun);
const claiming = parseRunConfig({ ...exampleRun, protocol: 4, privacy: { asked: null } });
const privacy = {
  guarantee,
  noise: 1.1,
  rate: 0.01,
  units: 1_000,
  plannedUnits: 1_000,
  unpaidSteps: 0,
  spent: 2,
  stepsLeft: 52,
  stepsWithoutNoise: 0,
};

test('PrivacyWatch counts the rounds that are left, and what is spent', () => {
  const watch = new PrivacyWatch(ordinary, { privacy, step: 100 });
  const { steps } = ordinary.round;
  assert.deepEqual(watch.status, { guarantee, spent: 2, roundsLeft: 10, isClaimed: false });
  watch.noteProgress({ step: 100 + 3 * steps });
  watch.noteDelta({ spent: 2.5 });
  assert.deepEqual(watch.status, { guarantee, spent: 2.5, roundsLeft: 7, isClaimed: false });
  watch.noteSpent();
  assert.equal(watch.status?.roundsLeft, 0);
  assert.equal(new PrivacyWatch(claiming, { privacy, step: 0 }).status?.isClaimed, true);
  assert.equal(new PrivacyWatch(claiming, { step: 0 }).status, undefined);
  const late = new PrivacyWatch(ordinary, { privacy: { ...privacy, stepsWithoutNoise: 7 }, step: 0 });
  assert.equal(late.status?.stepsWithoutNoise, 7);
});

test('PrivacyWatch claims only what holds, and only where contributions say anything', () => {
  const watch = new PrivacyWatch(claiming, { privacy, step: 0 });
  assert.deepEqual(watch.claimOf({ spent: 3 }), claim);
  assert.equal(watch.claimOf({}), null, 'a delta that was made without noise');
  assert.equal(watch.claimOf({ spent: 9 }), null, 'a delta from before the promise was as strong');
  assert.equal(new PrivacyWatch(claiming, { step: 0 }).claimOf({}), null);
  assert.equal(new PrivacyWatch(ordinary, { privacy, step: 0 }).claimOf({ spent: 3 }), undefined);
});
