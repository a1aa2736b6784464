import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MultiLabelTally } from '../../../src/evaluator/metrics/multi-label-tally.ts';

function resultOf(rows: readonly string[]) {
  const tally = new MultiLabelTally(['a', 'b', 'absent']);
  for (const row of rows) {
    const [actual, predicted] = row.split(' ').map((bits) => Float32Array.from(bits, Number));
    tally.add(
      predicted.map((bit) => bit - 0.5),
      actual,
    );
  }
  return tally.result();
}

const rows = ['110 110', '100 110', '010 000', '000 000', '100 100'];

test('MultiLabelTally gives the metrics of scikit-learn', () => {
  const { accuracy, f1, microF1, precision, recall, support } = resultOf(rows);
  assert.deepEqual([accuracy, f1, microF1], [0.6, 0.5, 0.8]);
  assert.deepEqual(
    [precision, recall, support],
    [
      [1, 0.5, null],
      [1, 0.5, null],
      [3, 2, 0],
    ],
  );
});

test('MultiLabelTally gives the intervals of the jackknife', () => {
  const all = Array(40).fill(rows).flat();
  const { intervals, ...values } = resultOf(all);
  for (const name of ['f1', 'microF1']) {
    const shifts = all.map((_, row) => resultOf(all.toSpliced(row, 1))[name] - values[name]);
    const [low, high] = intervals[name];
    assert.ok(Math.abs((high - low) / (2 * 1.96 * Math.hypot(...shifts)) - 1) < 0.03, name);
  }
});
