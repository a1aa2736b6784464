import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SurvivalTally } from '../../../src/evaluator/metrics/survival-tally.ts';

/** With ties in scores and in times, also at 0 and at the horizon. */
const cohort = Array.from({ length: 200 }, (_, row) => {
  const logit = ((row * 7) % 13) / 4 - 2;
  return { logit, time: Math.floor(((row * 37) % 23) * (1 - logit / 3)), hasEvent: row % 3 > 0 };
});

function measure(rows: typeof cohort, horizon = 12, groups?: number[]) {
  const tally = new SurvivalTally({ times: [horizon], horizon });
  const targets = { data: BigInt64Array.from(rows, ({ hasEvent }) => BigInt(hasEvent)) };
  const durations = { data: Float32Array.from(rows, ({ time }) => time) };
  tally.add(
    Float32Array.from(rows, ({ logit }) => logit),
    { targets, durations },
    groups,
  );
  return tally.metrics().survival;
}

const assertNear = (value: number, expected: number, share = 1e-9) =>
  assert.ok(Math.abs(value / expected - 1) < share, `${value} is not ${expected}`);

function standardError(result, name: string) {
  const [low, high] = result.intervals[name].map((share) => Math.log(share / (1 - share)));
  return ((high - low) / 2 / 1.959963984540054) * result[name] * (1 - result[name]);
}

test("SurvivalTally equals lifelines' concordance_index and KaplanMeierFitter", () => {
  const result = measure(cohort);
  assertNear(result.concordance, 0.624981051993);
  assertNear(result.meanObserved, 0.399530654004);
  assertNear(standardError(result, 'meanObserved'), 0.036989368922);
  // With weights from a KaplanMeierFitter of censoring.
  assertNear(result.brier, 0.218675475288);
  // By the leave-one-out jackknife.
  assertNear(standardError(result, 'concordance'), 0.02858, 0.02);
});

test("SurvivalTally is no surer for copies of a patient's row", () => {
  const twice = measure([...cohort, ...cohort], 12, [...cohort.keys(), ...cohort.keys()]);
  for (const name of ['concordance', 'meanObserved', 'brier'])
    assertNear(standardError(twice, name), standardError(measure(cohort), name), 0.01);
});

test('SurvivalTally claims nothing without events, or beyond the follow-up', () => {
  const { concordance, meanObserved, brier, curves } = measure(
    cohort.filter(({ hasEvent }) => !hasEvent),
    100,
  );
  assert.deepEqual([concordance, meanObserved, brier, curves], [null, null, null, undefined]);
});

test('SurvivalTally counts a row that is censored at the horizon as at risk', () => {
  const rows = [11, 12, 13].flatMap((time) =>
    [true, false].map((hasEvent) => ({ logit: 0, time, hasEvent })),
  );
  assert.deepEqual(measure(rows).atHorizon, { events: 2, censored: 1, atRisk: 3 });
});
