import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { hoursBegin, lengthOf } from '../../src/limits/hours.ts';

const at = (day: number, hour: number, minute = 0): Date => new Date(2026, 5, day, hour, minute);

test('hoursBegin knows hours over midnight, and says when they begin', () => {
  const night = { from: 20, to: 7 };
  assert.equal(hoursBegin(night, at(10, 21)), undefined);
  assert.equal(hoursBegin(night, at(10, 6, 59)), undefined);
  assert.equal(hoursBegin(night, at(10, 7)), at(10, 20).getTime());
  const afternoon = { from: 12.5, to: 18 };
  assert.equal(hoursBegin(afternoon, at(10, 12, 30)), undefined);
  assert.equal(hoursBegin(afternoon, at(10, 18)), at(11, 12, 30).getTime());
  assert.equal(hoursBegin({ from: 20, to: 24 }, at(10, 23, 59)), undefined);
});

test('hoursBegin leaves as much of a day as the hours do not last', async () => {
  const quarters = fc.integer({ min: 0, max: 96 }).map((quarter) => quarter / 4);
  await fc.assert(
    fc.property(quarters, quarters, (from, to) => {
      fc.pre(from % 24 !== to % 24);
      const day = Array.from({ length: 96 }, (_, quarter) => at(10, 0, 15 * quarter));
      const during = day.filter((time) => hoursBegin({ from, to }, time) === undefined);
      assert.equal(during.length / 4, lengthOf({ from, to }));
    }),
  );
});
