import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../../../test/properties.ts';
import { comparisonOf, thinned } from '../../../src/personal/baseline/set-curves.ts';

test('comparisonOf takes the common model as it was before the peer worked again', () => {
  const common = [2, 7, 12].map((round) => ({ round, loss: 10 - round / 2 }));
  assert.equal(comparisonOf(common, []), undefined);
  const alone = [
    { round: 2, loss: 9.5 },
    { round: 6, loss: 8 },
  ];
  assert.deepEqual(comparisonOf(common, alone.slice(0, 1)), { round: 2, common: 9, alone: 9.5 });
  assert.deepEqual(comparisonOf(common, alone), { round: 7, common: 6.5, alone: 8 });
  assert.equal(comparisonOf(common.slice(0, 1), alone), undefined);
});

test('thinned keeps the first point, the last and the order', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 300 }), fc.integer({ min: 2, max: 40 }), (count, max) => {
      const points = Array.from({ length: count }, (_, index) => index);
      const shown = thinned(points, max);
      assert.equal(shown.length, Math.min(count, max));
      assert.deepEqual([shown[0], shown.at(-1)], [points[0], points.at(-1)]);
      assert.deepEqual(
        shown,
        [...new Set(shown)].sort((a, b) => a - b),
      );
    }),
  );
});
