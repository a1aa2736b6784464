import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { risingOnce } from '../../src/split/rising-once.ts';

test('risingOnce gives each number of 64 bits once, the lowest first', async () => {
  const number = fc.oneof(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), fc.bigInt({ min: 0n, max: 5n }));
  await fc.assert(
    fc.property(fc.array(number), (numbers) => {
      const expected = [...new Set(numbers)].toSorted((left, right) => (left < right ? -1 : 1));
      assert.deepEqual([...risingOnce(BigUint64Array.from(numbers))], expected);
    }),
  );
});
