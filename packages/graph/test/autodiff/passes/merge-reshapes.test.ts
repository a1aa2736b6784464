import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder } from '@murmuration/graph';
import { mergeReshapes } from '../../../src/autodiff/passes/merge-reshapes.ts';

/** x [2, 3, 4] reshaped twice. */
function reshapedTo(last: readonly number[]) {
  const builder = createGraphBuilder('shapes');
  builder.input('x', 'float32', [2, 3, 4]);
  const flat = builder.node('Reshape', ['x', builder.int64s([-1])]);
  builder.node('Reshape', [flat, builder.int64s(last)], {}, 'y');
  builder.output('y', 'float32');
  return builder.model();
}

test('mergeReshapes lets the last of several read what the first one read', () => {
  const { nodes } = mergeReshapes(reshapedTo([6, -1])).graph;
  assert.deepEqual(
    nodes.map(({ inputs, outputs }) => [inputs[0], outputs[0]]),
    [['x', 'y']],
  );
});

test('mergeReshapes keeps the shape from which a size is copied', () => {
  assert.equal(mergeReshapes(reshapedTo([0, 1])).graph.nodes.length, 2);
});
