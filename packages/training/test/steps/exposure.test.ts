import assert from 'node:assert/strict';
import { test } from 'node:test';
import { learningRateAt } from '@murmuration/delta';
import { presets } from '@murmuration/recipe';
import { exposureOf, peerFactorOf, rateShareOf } from '../../src/steps/exposure.ts';

const runOf = (trusted, schedule, rounds) => ({
  trusted,
  rounds,
  round: { steps: 2 },
  inner: { learningRate: 1, warmupRounds: 1, schedule },
});

const runs = {
  decaying: runOf({ earlyStopping: true }, { kind: 'cosine', floor: 0.2, floorRound: 60 }, 1e6),
  constant: runOf({ earlyStopping: true }, { kind: 'constant' }, 1e6),
  fixed: runOf({ earlyStopping: false }, { kind: 'cosine', floor: 0.1 }, 2_000),
  public: runOf(undefined, { kind: 'cosine', floor: 0.1 }, 2_000),
};

const { exposureMax } = presets['no-memorize'].schedule;

const sharesOf = (run, epochSteps, from, to) =>
  Array.from({ length: to - from }, (_, at) =>
    rateShareOf({ run, epochSteps, exposureMax }, 2 * at, from + at),
  );

test('rateShareOf leaves the rate to a peer of three epochs, a latecomer and a new volunteer', () => {
  const shares = [
    ...sharesOf(runs.decaying, 40, 0, 60),
    ...sharesOf(runs.decaying, 40, 100, 200),
    ...sharesOf(runs.public, 40, 0, 40),
  ];
  assert.deepEqual(new Set(shares), new Set([1]));
});

test('rateShareOf gives a small peer one lower share for the whole schedule', () => {
  const [share, ...others] = new Set(sharesOf(runs.decaying, 4, 0, 58));
  assert.ok(share > 0.1 && share < 0.2, `${share}`);
  assert.deepEqual(others, []);
});

test('rateShareOf makes up for the mean over a few peers, and for no more', () => {
  const among = (peers, epochSteps = 4) =>
    rateShareOf({ run: runs.decaying, epochSteps, exposureMax }, 20, 10, peers);
  assert.ok(among(3) > Math.sqrt(3) * among(1) && among(3) < 3 * among(1));
  assert.equal(among(100), among(3));
  assert.equal(among(3, 40), 1);
});

test('peerScaling raises the rate up to ten peers, but not that of a peer at its bound', () => {
  assert.deepEqual(
    [1, 4, 10, 1_000].map((peers) => peerFactorOf(peers, 0.5)),
    [1, 2, 10 ** 0.5, 10 ** 0.5],
  );
  const rateOf = (peers, peerScaling) =>
    peerFactorOf(peers, peerScaling) *
    rateShareOf({ run: runs.decaying, epochSteps: 4, exposureMax, peerScaling }, 20, 10, peers);
  for (const peers of [1, 3, 10]) assert.ok(Math.abs(rateOf(peers, 0.5) - rateOf(peers, 0)) < 1e-12);
});

for (const [name, run] of Object.entries(runs))
  test(`rateShareOf bounds the exposure in a ${name} run of hundreds of epochs`, () => {
    const rates = sharesOf(run, 8, 0, 2_000).map((share, round) => share * learningRateAt(run, round));
    const exposure = rates.reduce((sum, rate) => sum + rate) / 4;
    assert.ok(exposure > 0.9 * exposureMax && exposure < 2.1 * exposureMax, `${exposure}`);
  });

/** The learning rates of a peer with epochs of 40 steps, from the round of its arrival on. */
const rewarmedRates = (run, from, rounds, steps = 120) =>
  Array.from({ length: rounds }, (_, at) => {
    const peer = { run, epochSteps: 40, exposureMax, rewarm: { share: 1, steps } };
    return rateShareOf(peer, 2 * at, from + at) * learningRateAt(run, from + at);
  });

test('rewarm takes a latecomer from the peak to the floor, and leaves the founder its schedule', () => {
  const late = rewarmedRates(runs.decaying, 100, 70);
  assert.deepEqual([late[0], late[30], late[60], late[69]], [1, 0.5, 0.2, 0.2]);
  for (const [round, rate] of rewarmedRates(runs.decaying, 0, 70).entries())
    assert.equal(rate, learningRateAt(runs.decaying, round));
});

test('rewarm decays by the last round of a short run', () => {
  const rates = rewarmedRates({ ...runs.decaying, rounds: 110 }, 100, 10);
  assert.deepEqual([rates[0], rates[5], rates[9]], [1, 0.5, 0.2]);
});

test('a founder cannot exceed the bound on exposure by a long rewarm', () => {
  for (const from of [0, 100]) {
    const exposure = rewarmedRates(runs.decaying, from, 2_000, 1e6).reduce((sum, rate) => sum + rate) / 20;
    assert.ok(exposure > exposureMax && exposure < 2.1 * exposureMax, `${exposure}`);
  }
});

test('exposureCeiling binds a small peer among any number of others, and spares one that stays below it', () => {
  const run = { ...runs.decaying, rounds: 20, trusted: {} };
  for (const peers of [1, 3, 10]) {
    const shareOf = (epochSteps, exposureCeiling) =>
      rateShareOf({ run, epochSteps, exposureMax, exposureCeiling, peerScaling: 0.5 }, 0, 0, peers);
    const exposureAt = (epochSteps) => exposureOf({ run, epochSteps }, 40, 20);
    assert.ok(exposureAt(40) < 1.2 && exposureAt(4) > 2 * exposureMax);
    assert.equal(shareOf(40, 1.2), 1);
    assert.ok(Math.abs(shareOf(4, 1.2) * exposureAt(4) - 1.2) < 1e-12);
    assert.equal(shareOf(4, 1_000), shareOf(4, 0), "a founder cannot raise the owner's bound");
  }
});
