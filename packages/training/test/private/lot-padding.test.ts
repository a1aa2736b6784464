import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { LotPadding, timingNoiseFactor } from '../../src/private/lot-padding.ts';
import { paddedSize } from '../../src/private/lots.ts';

test('LotPadding and the gradient together are the Gaussian mechanism that the budget accounts for', () => {
  const noise = 1.6;
  const padding = new LotPadding({ noise, rate: 0.2, rowsMax: Infinity });
  const sizes = Array.from({ length: 40_000 }, () => padding.pad(100));
  const mean = sizes.reduce((a, b) => a + b) / sizes.length;
  const deviation = Math.hypot(...sizes.map((size) => size - mean)) / Math.sqrt(sizes.length);
  const allowed = Math.sqrt(1 / noise ** 2 - 1 / (noise * timingNoiseFactor) ** 2);
  assert.ok(Math.abs(deviation * allowed - 1) < 0.03, `${deviation}`);
});

test('LotPadding covers all but a few lots in a thousand, whatever the lengths are', () => {
  const random = createRandom('lots');
  const noised = (rows, deviation) =>
    rows + deviation * Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());
  const lengths = { short: () => 0.2, full: () => 1, skewed: (unit) => (unit % 10 ? 0.02 : 1) };
  for (const [name, rowsOf] of Object.entries(lengths))
    for (const [lot, noise] of [
      [64, 1.6],
      [8, 0.6],
    ]) {
      const rate = lot / 300;
      let [exceeded, work, padded] = [0, 0, 0];
      for (let run = 0; run < 100; run++) {
        const padding = new LotPadding({ noise, rate, rowsMax: paddedSize(lot, rate) }, noised);
        for (let step = 0; step < 100; step++) {
          let rows = 0;
          for (let unit = 0; unit < 300; unit++) if (random.unit() < rate) rows += rowsOf(unit);
          const size = padding.pad(rows);
          padding.keep();
          [exceeded, work, padded] = [exceeded + Number(rows > size), work + rows, padded + size];
        }
      }
      assert.ok(exceeded <= 60, `${name}, lots of ${lot}: ${exceeded} of 10,000`);
      if (name === 'short' && lot === 64) assert.ok(padded < 1.8 * work, `${padded / work}`);
    }
});
