import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createHead, errorFeedbackOf } from '@murmuration/delta';
import { freshCounters } from '@murmuration/training';
import { describeEngine } from '../packages/engine/src/child/engine-checkpoint.ts';
import type { Optimizer } from '../packages/training/src/optimizers/optimizer.ts';
import { stepOf } from '../packages/training/test/private/private-step.ts';
import { createSetting, genesis } from './run-setting.ts';

test('a checkpoint within a lot has no sum without noise', async () => {
  const isKept = (optimizer: Optimizer, terms: string): boolean => {
    const { parameters, sum } = optimizer;
    const head = createHead(
      parameters.slice(),
      parameters.slice(),
      genesis,
      errorFeedbackOf(createSetting().run),
    );
    const counters = { ...freshCounters(), terms };
    const bookmarks = { samplerPosition: 0, disowned: [] };
    return describeEngine({ head, optimizer, counters, moments: undefined }, bookmarks).arrays.includes(
      sum as Float32Array,
    );
  };
  await stepOf(4, {
    between: (optimizer) =>
      assert.deepEqual([isKept(optimizer, ''), isKept(optimizer, 'epsilon=8')], [true, false]),
  });
});
