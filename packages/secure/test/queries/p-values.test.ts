import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chiSquaredTail, fTail } from '../../src/queries/p-values.ts';

test('small p-values keep their digits', () => {
  // With two degrees of freedom, both tails have a closed form.
  for (const statistic of [0, 0.5, 6, 100, 900]) {
    const ratios = [
      chiSquaredTail(statistic, 2) / Math.exp(-statistic / 2),
      fTail(statistic, 2, 50) / (1 + statistic / 25) ** -25,
    ];
    for (const ratio of ratios) assert.ok(Math.abs(ratio - 1) < 1e-9, `${statistic}: ${ratios}`);
  }
});
