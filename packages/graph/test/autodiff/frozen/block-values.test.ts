import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromHalf, toHalf } from '@murmuration/base';
import { fc } from '../../../../../test/properties.ts';
import { toBytes } from '../../../src/autodiff/frozen/block-values.ts';
import { largestMagnitude } from '../../../src/autodiff/frozen/largest-magnitude.ts';

const block = { minLength: 32, maxLength: 32 };

test('toBytes rounds as Math.round does, with ties and with the smallest scales', async () => {
  const ties = fc
    .array(fc.integer({ min: -254, max: 254 }), block)
    .map((halves) => halves.with(0, 254).map((half) => half / 2));
  const any = fc.array(fc.float({ min: -127, max: 127, noNaN: true }), block);
  await fc.assert(
    fc.property(
      fc.oneof(ties, any),
      fc.integer({ min: -27, max: 8 }),
      fc.constantFrom(1, 1.49),
      (numbers, power, factor) => {
        const values = Float32Array.from(numbers, (number) => number * factor * 2 ** power);
        const half = toHalf(Math.max(...values.map(Math.abs)) / 127);
        const rounded = (value: number): number =>
          half && Math.min(127, Math.max(-127, Math.round(value / fromHalf(half))));
        assert.deepEqual(toBytes(values), {
          numbers: Int8Array.from(values, rounded),
          scales: Uint16Array.of(half),
        });
      },
    ),
    { numRuns: 2_000 },
  );
});

test('largestMagnitude is the largest absolute value, with infinities and NaN', async () => {
  await fc.assert(
    fc.property(fc.float32Array(), (values) =>
      Object.is(largestMagnitude(values), Math.max(0, ...values.map(Math.abs))),
    ),
  );
});

test('largestMagnitude finds a value at any place of a long array', () => {
  for (const at of [0, 4_095, 4_096, 8_194])
    for (const value of [-3, Number.NaN])
      assert.equal(largestMagnitude(new Float32Array(8_195).fill(1).with(at, value)), Math.abs(value));
});
