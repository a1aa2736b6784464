import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compare, estimateOf } from '../../scripts/lab/compare.ts';

const trialsOf = (...scores: unknown[]) =>
  scores.map((score) =>
    score === undefined ? null : { figures: { score }, stateRoots: [score], events: [] },
  );

test("estimateOf gives the paired interval of Student's sleep data", () => {
  const { mean, margin } = estimateOf([1.2, 2.4, 1.3, 1.3, 0, 1, 1.8, 0.8, 4.6, 1.4]);
  assert.deepEqual([(mean - margin).toFixed(3), (mean + margin).toFixed(3)], ['0.700', '2.460']);
  assert.equal(estimateOf([1]).margin, null);
});

test('compare pairs by seed around a missing trial, and hides no diverged one', () => {
  const { difference } = compare('', trialsOf(11, undefined, 33), trialsOf(10, 20, 30)).figures.score;
  assert.deepEqual(difference, { mean: 2, margin: 12.706, count: 2 });
  assert.equal(compare('', trialsOf(1, null), trialsOf(1, 1)).figures.score.difference.mean, Number.NaN);
});
