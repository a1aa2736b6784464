import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClassificationTally } from '../../src/metrics/classification-tally.ts';
import type { Classification } from '../../src/metrics/metrics.ts';

/** One sample of each class, of which that of class 5 is taken for class 7. */
function resultOf(classes: number, scoresMax?: number): Classification {
  const tally = new ClassificationTally(
    Array.from({ length: classes }, (_, index) => `c${index}`),
    scoresMax,
  );
  for (let target = 0; target < classes; target++)
    tally.add(new Float32Array(classes).with(target === 5 ? 7 : target, 1), target);
  return tally.result() as Classification;
}

test('ClassificationTally omits the AUC and calibration beyond its limit of scores, and keeps the rest', () => {
  const [within, beyond] = [resultOf(10, 100), resultOf(10, 99)];
  assert.ok(within.auc !== null && within.auc > 0.9);
  const {
    brier: _,
    intervals: { accuracy, balancedAccuracy, f1 },
    ...rest
  } = within;
  assert.deepEqual(beyond, {
    ...rest,
    intervals: { accuracy, balancedAccuracy, f1 },
    curves: [],
    auc: null,
    aucOmitted: 'too-many-scores',
  });
});

test('ClassificationTally lists the confusions of more classes than a matrix is made for', () => {
  const { confusion, topConfusions, accuracy, auc } = resultOf(1_025);
  assert.equal(confusion, null);
  assert.deepEqual(topConfusions, [{ actual: 'c5', predicted: 'c7', count: 1 }]);
  assert.equal(accuracy, 1_024 / 1_025);
  assert.ok(auc !== null && auc > 0.999 && auc < 1);
});
