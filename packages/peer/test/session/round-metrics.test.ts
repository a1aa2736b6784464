import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RoundTiming } from '../../src/session/round-metrics.ts';

test('RoundTiming marks the first round after a start, and those of a catching up with the next one', () => {
  const marked: number[] = [];
  const timing = new RoundTiming();
  const newestAt = { 5: 5, 6: 6, 7: 8, 8: 11, 9: 11, 10: 11, 11: 11, 12: 12, 13: 13 };
  for (const [height, newest] of Object.entries(newestAt))
    timing.note({ putMetric: (metric) => void marked.push(metric.height) }, Number(height), newest);
  assert.deepEqual(marked, [5, 8, 9, 10, 11, 12]);
});
