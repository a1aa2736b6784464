import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClassificationTally } from '../../../src/evaluator/metrics/classification-tally.ts';
import type { Classification } from '../../../src/evaluator/metrics/metrics.ts';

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

/** Each class is given as its hits and its samples. */
function balancedInterval(...classes: [number, number][]) {
  const tally = new ClassificationTally(classes.map((_, index) => `c${index}`));
  for (const [target, [hits, samples]] of classes.entries())
    for (let row = 0; row < samples; row++) {
      const predicted = row < hits ? target : (target + 1) % classes.length;
      tally.add(new Float32Array(classes.length).with(predicted, 1), target);
    }
  return tally.result()?.intervals?.balancedAccuracy?.map((bound) => bound.toFixed(3));
}

test("balanced accuracy's interval stays narrow with a single error, and wide with a rare class", () => {
  assert.deepEqual(balancedInterval([39, 40], ...Array(5).fill([40, 40])), ['0.903', '1.000']);
  assert.deepEqual(balancedInterval([39, 40], ...Array(39).fill([40, 40])), ['0.919', '1.000']);
  assert.deepEqual(balancedInterval([300, 300], [0, 5]), ['0.374', '0.626']);
  assert.equal(balancedInterval([300, 300], [5, 5]), undefined);
});
