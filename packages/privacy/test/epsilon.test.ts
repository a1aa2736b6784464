import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { noiseFor, PrivacyError } from '@murmuration/privacy';
import { fc } from '../../../test/properties.ts';
import { renyiDivergence } from '../src/divergence.ts';
import { epsilonOf } from '../src/epsilon.ts';
import { stepsWithin } from '../src/noise-for.ts';

interface Case {
  readonly rate: number;
  readonly noise: number;
  readonly steps: number;
  readonly delta: number;
  readonly google: number;
  readonly opacus: number;
}

const cases: readonly Case[] = JSON.parse(
  readFileSync(new URL('./fixtures/accountants.json', import.meta.url), 'utf8'),
);
const delta = 1e-6;

test('epsilonOf agrees with the tighter one of dp-accounting and Opacus within 1 %, or 0.01', () => {
  assert.equal(cases.length, 180);
  for (const { google, opacus, delta, ...steps } of cases) {
    const [epsilon, expected] = [epsilonOf([steps], delta), Math.min(google, opacus)];
    assert.ok(
      Math.abs(epsilon - expected) <= 0.01 * Math.max(1, expected),
      `${epsilon} instead of ${expected} at ${JSON.stringify({ ...steps, delta })}`,
    );
  }
});

const step = fc.record({
  rate: fc.double({ min: 1e-4, max: 1, noNaN: true }),
  noise: fc.double({ min: 0.5, max: 10, noNaN: true }),
  steps: fc.integer({ min: 1, max: 1_000 }),
});

test('epsilonOf grows with every step, whatever it is, and does not ask in which order they came', async () => {
  await fc.assert(
    fc.property(step, step, (one, other) => {
      const [first, second] = [epsilonOf([one], delta), epsilonOf([other], delta)];
      const both = epsilonOf([one, other], delta);
      assert.ok(both >= Math.max(first, second));
      assert.ok(Math.abs(both - epsilonOf([other, one], delta)) <= 1e-9 * both);
      const half = { ...one, steps: one.steps / 2 };
      assert.ok(Math.abs(epsilonOf([half, half], delta) - first) <= 1e-9 * first);
    }),
    { numRuns: 30 },
  );
});

test('epsilonOf tells no steps from steps without noise', () => {
  assert.equal(epsilonOf([], delta), 0);
  assert.equal(epsilonOf([{ rate: 0, noise: 0, steps: 5 }], delta), 0);
  assert.equal(epsilonOf([{ rate: 0.1, noise: 0, steps: 1 }], delta), Number.POSITIVE_INFINITY);
});

test('epsilonOf refuses what is no probability or no noise', () => {
  const good = { rate: 0.1, noise: 1, steps: 1 };
  for (const [phase, given] of [
    [good, 0],
    [good, 1],
    [good, Number.NaN],
    [{ ...good, rate: 1.5 }, delta],
    [{ ...good, noise: -1 }, delta],
    [{ ...good, noise: Number.NaN }, delta],
    [{ ...good, steps: -1 }, delta],
  ] as const)
    assert.throws(() => epsilonOf([phase], given), PrivacyError, JSON.stringify([phase, given]));
});

test('renyiDivergence of a step on all data is that of two normal distributions', () => {
  const all = renyiDivergence({ rate: 1, noise: 2 }, 5);
  assert.equal(all, 5 / 8);
  assert.ok(Math.abs(renyiDivergence({ rate: 1 - 1e-12, noise: 2 }, 5) - all) < 1e-9);
});

test('noiseFor finds the least noise that keeps to a goal', () => {
  for (const epsilon of [0.5, 2, 8]) {
    const goal = { epsilon, delta, rate: 0.01, steps: 2_000 };
    const noise = noiseFor(goal);
    assert.ok(epsilonOf([{ ...goal, noise }], delta) <= epsilon);
    assert.ok(epsilonOf([{ ...goal, noise: 0.995 * noise }], delta) > epsilon);
  }
  assert.throws(() => noiseFor({ epsilon: 1e-9, delta, rate: 1, steps: 1e6 }), /Use a larger epsilon/);
});

test('stepsWithin and noiseFor count what was spent before', () => {
  const goal = { epsilon: 8, delta, rate: 0.01 };
  const spent = [{ rate: 0.05, noise: 1, steps: 300 }];
  const noise = noiseFor({ ...goal, steps: 2_000, spent });
  assert.ok(noise > noiseFor({ ...goal, steps: 2_000 }));
  const steps = stepsWithin({ ...goal, noise, spent });
  assert.ok(steps >= 2_000 && steps < 2_050, `${steps}`);
  const ofAll = (count: number): number => epsilonOf([...spent, { rate: 0.01, noise, steps: count }], delta);
  assert.ok(ofAll(steps) <= 8 && ofAll(steps + 1) > 8);
  assert.equal(stepsWithin({ ...goal, noise, spent: [{ rate: 1, noise: 0.1, steps: 1 }] }), 0);
});
