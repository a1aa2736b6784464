import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { risingOrder } from '../../src/split/rising-order.ts';

test('risingOrder sorts numbers of 64 bits, and leaves equal ones as they stood', async () => {
  const number = fc.oneof(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), fc.bigInt({ min: 0n, max: 5n }));
  await fc.assert(
    fc.property(fc.array(number), (numbers) => {
      const places = numbers.map((value, place) => ({ value, place }));
      const expected = places.toSorted((left, right) =>
        left.value === right.value ? left.place - right.place : left.value < right.value ? -1 : 1,
      );
      assert.deepEqual(
        [...risingOrder(BigUint64Array.from(numbers))],
        expected.map(({ place }) => place),
      );
    }),
  );
});
