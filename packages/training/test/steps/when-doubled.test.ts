import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sameTroubleMs } from '../../src/defaults.ts';
import { whenDoubled } from '../../src/steps/when-doubled.ts';

test('whenDoubled tells each kind at once, then when its count doubles, and after a while', () => {
  const told: string[] = [];
  let nowMs = 0;
  const tell = whenDoubled(
    ({ kind, count }) => told.push(`${kind} ${count}`),
    () => nowMs,
  );
  const skip = (count: number): void => tell({ kind: 'steps-skipped', count, step: 0 });
  for (let count = 3; count <= 13; count++) skip(count);
  tell({ kind: 'samples-skipped', count: 1, first: '' });
  const reset = { kind: 'training-reset', step: 0, lostSteps: 0, learningRateShare: 1 } as const;
  tell({ ...reset, count: 4, stuck: false });
  tell({ ...reset, count: 5, stuck: false });
  tell({ ...reset, count: 6, stuck: true });
  nowMs += sameTroubleMs;
  skip(14);
  skip(15);
  const steps = [3, 6, 12].map((count) => `steps-skipped ${count}`);
  assert.deepEqual(told, [
    ...steps,
    'samples-skipped 1',
    'training-reset 4',
    'training-reset 6',
    'steps-skipped 14',
  ]);
});
