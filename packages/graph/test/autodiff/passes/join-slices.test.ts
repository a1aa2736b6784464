import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, type Model } from '@murmuration/graph';
import { joinSlices } from '../../../src/autodiff/passes/join-slices.ts';
import { assertEqualResults, operatorCounts } from './equal-results.ts';

type Limits = readonly [start: number, end: number, axis?: number, step?: number];

const sliced = (...parts: readonly Limits[]): Model => {
  const builder = createGraphBuilder('sliced');
  const x = builder.input('x', 'float32', [2, 6]);
  for (const [index, [start, end, axis = -1, step = 1]] of parts.entries()) {
    const lists = [start, end, axis, step].map((each) => builder.int64s([each]));
    builder.output(builder.node('Slice', [x, ...lists], {}, `part${index}`), 'float32');
  }
  return builder.model();
};

const wholes: Readonly<Record<string, Model>> = {
  'two halves': sliced([0, 3], [3, 2 ** 40]),
  'parts in another order': sliced([4, 6], [0, 1], [1, 4]),
  'limits from the back': sliced([0, -2], [-2, 6, 1]),
};

for (const [name, model] of Object.entries(wholes))
  test(`joinSlices makes one Split of ${name}`, async () => {
    const joined = joinSlices(model);
    assert.deepEqual(operatorCounts(joined), { Split: 1 });
    await assertEqualResults(model, joined);
  });

const others: Readonly<Record<string, Model>> = {
  'a gap': sliced([0, 2], [3, 6]),
  'an overlap': sliced([0, 4], [3, 6]),
  'an end missing': sliced([0, 2], [2, 5]),
  'a step': sliced([0, 3], [3, 6, -1, 2]),
  'different axes': sliced([0, 3], [1, 2, 0]),
  'a single slice': sliced([0, 6]),
};

for (const [name, model] of Object.entries(others))
  test(`joinSlices leaves slices with ${name} as they are`, () => {
    assert.equal(joinSlices(model), model);
  });
