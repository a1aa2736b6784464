import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import {
  type NoisySteps,
  noiseFor,
  PrivacyError,
  pldEpsilonOf,
  pldNoiseFor,
  pldStepsWithin,
} from '@murmuration/privacy';
import { fc } from '../../../test/properties.ts';
import { epsilonOf } from '../src/epsilon.ts';
import { gridSize } from '../src/fourier.ts';
import { lossDistributions } from '../src/loss-distribution.ts';

interface Case {
  readonly phases: readonly NoisySteps[];
  readonly delta: number;
  /** An upper bound itself, on a finer grid. */
  readonly google?: number;
  readonly exact?: number;
}

const cases: readonly Case[] = JSON.parse(
  readFileSync(new URL('./fixtures/pld.json', import.meta.url), 'utf8'),
);
const delta = 1e-6;

test('pldEpsilonOf is at most 1 % above dp-accounting and the exact Gaussian mechanism, and not below', () => {
  assert.equal(cases.length, 34);
  for (const { phases, delta, google = Number.NaN, exact } of cases) {
    const [epsilon, expected] = [pldEpsilonOf(phases, delta), exact ?? google];
    assert.ok(
      epsilon >= (exact ?? google - 1e-5) && epsilon <= 1.01 * expected,
      `${epsilon} instead of ${expected} at ${JSON.stringify({ phases, delta })}`,
    );
  }
});

const powerOfTen = (min: number, max: number): fc.Arbitrary<number> =>
  fc.integer({ min: 100 * min, max: 100 * max }).map((exponent) => 10 ** (exponent / 100));
const step = fc.record({ rate: powerOfTen(-4, 0), noise: powerOfTen(-0.3, 1.5) });

test('lossDistributions keeps all probability in both directions, however coarse the grid is', async () => {
  await fc.assert(
    fc.property(step, fc.integer({ min: 2, max: 9 }), (given, bits) => {
      const [removed, added] = lossDistributions(given, 2 ** -bits);
      for (const masses of [removed, added]) {
        assert.ok(Math.abs(masses.reduce((sum, mass) => sum + mass) - 1) < 1e-12);
        assert.ok(masses.every((mass) => mass >= 0));
      }
      assert.ok(
        Math.abs((removed[1] as number) - Math.exp(2 ** -bits) * (added[gridSize - 1] as number)) < 1e-12,
      );
    }),
    { numRuns: 20 },
  );
});

test('pldStepsWithin gives steps that keep the goal at every point, however they are split', async () => {
  const spent = fc.array(fc.tuple(step, fc.integer({ min: 1, max: 30 })), { maxLength: 2 });
  await fc.assert(
    fc.property(step, spent, powerOfTen(-0.5, 1.5), powerOfTen(-9, -3), (next, earlier, epsilon, delta) => {
      const spent = earlier.map(([phase, steps]) => ({ ...phase, steps }));
      const left = pldStepsWithin({ ...next, epsilon, delta, spent });
      const after = (...counts: number[]): number =>
        pldEpsilonOf([...counts.map((steps) => ({ ...next, steps })), ...spent], delta);
      assert.ok(after(left + 1) > epsilon * (1 - 1e-6));
      if (left === 0) return;
      const half = Math.floor(left / 2);
      for (const steps of [half, left - 1, left]) assert.ok(after(steps) <= epsilon);
      assert.ok(Math.abs(after(half, left - half) - after(left)) < 1e-9);
      assert.equal(
        pldStepsWithin({ ...next, epsilon, delta, spent: [...spent, { ...next, steps: left }] }),
        0,
      );
    }),
    { numRuns: 8 },
  );
});

test('pldEpsilonOf is the Rényi bound where the grid cannot do better', () => {
  const usual = { rate: 0.01, noise: 1, steps: 1_000 };
  const many = Array.from({ length: 17 }, (_, index) => ({ ...usual, noise: 2 + index }));
  for (const [phases, given] of [
    [[], delta],
    [[usual], 1e-14],
    [[{ rate: 1e-4, noise: 2, steps: 1e9 }], delta],
    [[{ rate: 1, noise: 0.3, steps: 1_000 }], delta],
    [[{ ...usual, noise: 0 }], delta],
    [many, delta],
  ] as const)
    assert.equal(pldEpsilonOf(phases, given), epsilonOf(phases, given));
  assert.throws(() => pldEpsilonOf([{ ...usual, steps: -1 }], delta), PrivacyError);
  assert.throws(() => pldEpsilonOf([usual], 0), PrivacyError);
});

test('pldNoiseFor finds the least noise, which is less than the Rényi accountant needs', () => {
  const spent = [{ rate: 1, noise: 20, steps: 1 }];
  const goal = { epsilon: 8, delta, rate: 0.05, steps: 2_000, spent };
  const noise = pldNoiseFor(goal);
  assert.ok(noise < 0.96 * noiseFor(goal));
  assert.ok(pldStepsWithin({ ...goal, noise }) >= goal.steps);
  assert.ok(pldEpsilonOf([...spent, { ...goal, noise: 0.998 * noise }], delta) > goal.epsilon);
});
