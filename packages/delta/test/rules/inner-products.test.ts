import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../test/properties.ts';
import { denseOf } from '../../src/index.ts';
import { innerProducts } from '../../src/rules/inner-products.ts';
import { anyDelta } from '../vectors.ts';

test('innerProducts gives the float64 sums of products in the order of the coordinates', async () => {
  await fc.assert(
    fc.property(fc.array(anyDelta(10_000), { minLength: 1, maxLength: 5 }), (deltas) => {
      const products = innerProducts(deltas);
      const dense = deltas.map(denseOf);
      deltas.forEach((a, row) => {
        deltas.forEach((_, column) => {
          const [few, many] = [dense[row], dense[column]] as [Float32Array, Float32Array];
          const expected = [...a.indices].reduce(
            (sum, at) => sum + (few[at] as number) * (many[at] as number),
            0,
          );
          assert.equal(products[row]?.[column], expected);
        });
      });
    }),
  );
});

test('innerProducts of nothing is nothing', () => {
  assert.deepEqual(innerProducts([]), []);
});
