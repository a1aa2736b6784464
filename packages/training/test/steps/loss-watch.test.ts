import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createLossWatch } from '../../src/steps/loss-watch.ts';

test('createLossWatch sees a loss that leaves its level for good, and no single bad batch', () => {
  const watch = createLossWatch();
  const seen = (losses: readonly number[]): readonly number[] => losses.flatMap((loss) => watch(loss) ?? []);
  const falling = Array.from({ length: 200 }, (_, step) => 5 - step / 50);
  assert.deepEqual(seen([...falling, 60, ...falling.slice(100)]), []);
  assert.deepEqual([...new Set(seen(Array<number>(400).fill(400)))], [10, 100]);
});
