import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { drawUnits } from '../../src/sampling/draw-units.ts';

test('drawUnits draws each unit with the rate, whatever became of the one before it', async () => {
  await fc.assert(
    fc.property(fc.double({ min: 0.01, max: 0.99, noNaN: true }), fc.string(), (rate, seed) => {
      const random = createRandom(seed);
      const [count, times] = [20, 4_000];
      const drawn = Array.from({ length: count }, () => 0);
      let pairs = 0;
      for (let time = 0; time < times; time++) {
        const units = drawUnits(count, rate, () => random.unit());
        units.forEach((unit, index) => {
          assert.ok(unit > (units[index - 1] ?? -1) && unit < count);
          drawn[unit] = (drawn[unit] ?? 0) + 1;
          if (units[index + 1] === unit + 1) pairs++;
        });
      }
      // Six standard deviations, of units and of neighbours that are both drawn: these depend on the next one, too.
      const isNear = (found: number, chance: number, among: number, spread = 1): boolean =>
        Math.abs(found - chance * among) <= 6 * spread * Math.sqrt(chance * (1 - chance) * among) + 1;
      assert.ok(
        drawn.every((found) => isNear(found, rate, times)),
        `${rate}: ${drawn}`,
      );
      assert.ok(isNear(pairs, rate ** 2, times * (count - 1), 2), `${rate}: ${pairs} pairs`);
    }),
  );
});

test('drawUnits asks once for each unit that it draws, and once more', () => {
  const random = createRandom('skips');
  let asked = 0;
  const drawn = drawUnits(1e9, 1e-6, () => {
    asked++;
    return random.unit();
  });
  assert.equal(asked, drawn.length + 1);
  assert.ok(Math.abs(drawn.length - 1_000) < 200, `${drawn.length}`);
});

test('drawUnits takes rates of 0 and 1, and refuses what is none', () => {
  assert.deepEqual(
    drawUnits(5, 0, () => 0.5),
    [],
  );
  for (const value of [0, 0.5, 1 - 2 ** -53])
    assert.deepEqual(
      drawUnits(5, 1, () => value),
      [0, 1, 2, 3, 4],
    );
  for (const [count, rate] of [
    [-1, 0.5],
    [0.5, 0.5],
    [5, 1.1],
    [5, Number.NaN],
  ] as const)
    assert.throws(() => drawUnits(count, rate, () => 0.5), { code: 'bad-input' });
});
