import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, inferShapes, ints } from '../../src/index.ts';

test('inferShapes infers equal nodes once, and tells types, attributes and elements apart', () => {
  const graph = createGraphBuilder('test');
  const [a, b, c] = ['float32', 'float32', 'int64'].map((type, at) => graph.input(`x${at}`, type, ['n', 6]));
  const outputs = [
    ...[a, b, c].map((x) => graph.node('Transpose', [x], { perm: ints([1, 0]) })),
    graph.node('Transpose', [a], { perm: ints([0, 1]) }),
    ...[2, 3].map((width) => graph.node('Reshape', [a, graph.int64s([-1, width])])),
  ];
  const known = inferShapes(graph.model());
  const values = outputs.map((name) => known.get(name));
  assert.equal(values[0], values[1]);
  assert.deepEqual(
    values.slice(1).map(({ type, shape }) => `${type} ${shape}`),
    ['float32 6,n', 'int64 6,n', 'float32 n,6', 'float32 3*n,2', 'float32 2*n,3'],
  );
});
