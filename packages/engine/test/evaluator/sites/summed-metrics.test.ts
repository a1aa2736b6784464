/** The tallies that these are compared with are tested against scikit-learn. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, metricValues } from '@murmuration/base';
import { ScoreSums } from '@murmuration/secure';
import { ClassificationTally } from '../../../src/evaluator/metrics/classification-tally.ts';
import { RegressionTally } from '../../../src/evaluator/metrics/regression-tally.ts';
import { SurvivalTally } from '../../../src/evaluator/metrics/survival-tally.ts';
import { summedMetrics } from '../../../src/evaluator/sites/summed-metrics.ts';
import { addSurvival } from '../../../src/evaluator/sites/summed-survival.ts';

const random = createRandom('summed');
const noise = () => (random.below(1e6) - random.below(1e6)) / 5e5;
const binary = { classes: ['no', 'yes'] };

function summed(label, rows, change = (values) => values) {
  const sums = new ScoreSums({ kind: 'table', label });
  for (const [target, ...predictions] of rows) sums.add([target], 0.5, Float32Array.from(predictions));
  return summedMetrics(
    { kind: 'table', label },
    new ScoreSums(
      { kind: 'table', label },
      Float64Array.from(change(sums.answer()), (value) => Number(value) / 2 ** 24),
    ),
  );
}

function assertNear(actual, expected, tolerance) {
  const values = new Map(metricValues(actual));
  for (const [name, value] of metricValues(expected))
    assert.ok(Math.abs(values.get(name) - value) < tolerance, `${name}: ${values.get(name)}, ${value}`);
}

for (const [name, label, rowOf] of [
  ['a rare outcome', binary, (row) => [Number(row < 10), 0, noise() - (row < 10 ? 5.5 : 6)]],
  [
    'four classes, of which one is absent',
    { classes: [...'abcd'] },
    (row) => [row % 3, noise(), noise(), noise() + (row % 3), noise()],
  ],
])
  test(`summedMetrics equals the pooled metrics of ${name}`, () => {
    const rows = Array.from({ length: 4_000 }, (_, row) => rowOf(row));
    const tally = new ClassificationTally(label.classes);
    for (const [target, ...logits] of rows) tally.add(Float32Array.from(logits), target);
    const [actual, classification] = [summed(label, rows), tally.result()];
    assertNear(actual, { classification }, 1e-3);
    assert.deepEqual(actual.classification.confusion, classification.confusion);
  });

test("summedMetrics equals the pooled metrics of a regression, in the label's unit", () => {
  const rows = Array.from({ length: 200 }, noise).map((value) => [value + noise(), value]);
  const tally = new RegressionTally();
  for (const [target, prediction] of rows) tally.add(0, 50 + 4 * prediction, 50 + 4 * target);
  assertNear(summed({ center: 50, scale: 4 }, rows), { regression: tally.result() }, 1e-6);
});

test('summedMetrics has no metrics of a diverged model, or of impossible counts', () => {
  assert.deepEqual(summed(binary, Array(5).fill([0, 0, Number.NaN])), { measured: 5, loss: null });
  assert.deepEqual(
    summed(binary, Array(5).fill([0, 0, 1]), (values) => values.with(-1, 2n ** 60n)),
    { measured: 5, loss: 0.5 },
  );
});

test('a site sends no score bin of fewer than five patients, and nothing if it has fewer', () => {
  function scored(patients) {
    const sums = new ScoreSums({ kind: 'table', label: binary });
    for (let patient = 0; patient < patients; patient++) {
      const logit = noise() - 1.5;
      sums.add([patient % 2, 0], 0.5, Float32Array.of(0, logit, 0, logit), [`${patient}`, `${patient}`]);
    }
    return [sums.answer(), ...sums.histograms[0]];
  }
  const [, others, own] = scored(59);
  const bins = [...own.map((count, bin) => count + others[bin]).filter(Boolean)];
  assert.deepEqual([Math.min(...bins), bins.reduce((sum, count) => sum + count)], [10, 118]);
  assert.ok(!scored(4)[0].some(Boolean));
});

test("summedMetrics equals a site's own survival metrics, and finds a true model calibrated", () => {
  const survival = { times: [1], horizon: 1 };
  const data = { kind: 'table', label: binary, survival, study: { cellMin: 5 } };
  const [sums, tally] = [new ScoreSums(data), new SurvivalTally(survival)];
  const rows = Array.from({ length: 4_000 }, () => {
    const score = Math.fround(noise() - 1);
    const risk = 1 / (1 + Math.exp(-score));
    const [event, end] = [Math.log(1 - random.unit()) / Math.log(1 - risk), 2 * random.unit()];
    const [time, hasEvent] = [Math.min(event, end), event < end];
    sums.add([Number(hasEvent)], 0);
    tally.add(Float32Array.of(score), { targets: { data: [BigInt(hasEvent)] }, durations: { data: [time] } });
    return { time, hasEvent, score, risk };
  });
  addSurvival(sums, rows, 1);
  sums.answer();
  const [actual, expected] = [summedMetrics(data, sums), tally.metrics()];
  assertNear(actual, expected, 1e-6);
  for (const name of ['concordance', 'meanObserved'])
    assert.ok(Math.abs(actual.survival.intervals[name][0] - expected.survival.intervals[name][0]) < 1e-4);
  const [{ points }] = actual.survival.curves;
  assert.ok(
    points.length > 7 && points.every(([predicted, observed]) => Math.abs(predicted - observed) < 0.07),
    `${points}`,
  );
});
