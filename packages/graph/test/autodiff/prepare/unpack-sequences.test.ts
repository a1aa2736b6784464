import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, int, type Model } from '@murmuration/graph';
import { unpackSequences } from '../../../src/autodiff/prepare/unpack-sequences.ts';
import { assertEqualResults, operatorCounts } from '../passes/equal-results.ts';

const chunked = (lengths: number | readonly number[], indices: readonly number[]): Model => {
  const builder = createGraphBuilder('chunked');
  const x = builder.input('x', 'float32', [2, 7]);
  const split = typeof lengths === 'number' ? builder.int64(lengths) : builder.int64s(lengths);
  const sequence = builder.node('SplitToSequence', [x, split], { axis: int(-1) });
  for (const index of indices)
    builder.output(
      builder.node('SequenceAt', [sequence, builder.int64(index)], {}, `part${index}`),
      'float32',
    );
  return builder.model();
};

for (const [name, model] of Object.entries({
  'parts of one length': chunked(3, [0, 1, 2]),
  'parts of several lengths': chunked([4, 1, 2], [2, 0]),
}))
  test(`unpackSequences makes slices of ${name}`, async () => {
    const unpacked = unpackSequences(model);
    assert.deepEqual(operatorCounts(unpacked), { Slice: model.graph.outputs.length });
    await assertEqualResults(model, unpacked);
  });

test('unpackSequences leaves an element that is counted from the end', () => {
  assert.deepEqual(operatorCounts(unpackSequences(chunked(3, [-1]))), { SplitToSequence: 1, SequenceAt: 1 });
});
