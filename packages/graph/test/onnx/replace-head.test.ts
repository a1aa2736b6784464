import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createGraphBuilder,
  float32Tensor,
  type GraphBuilder,
  inferShapes,
  int,
  type Model,
  replaceHead,
} from '../../src/index.ts';

type Weight = (name: string, ...shape: number[]) => string;
type Head = (graph: GraphBuilder, x: string, weight: Weight) => string;

/** Three features, a hidden layer of as many, and five classes. */
function classifier(head: Head): Model {
  const graph = createGraphBuilder('classifier');
  const weight: Weight = (name, ...shape) =>
    graph.initializer(float32Tensor(name, new Float32Array(shape.reduce((a, b) => a * b)).fill(1), shape));
  const hidden = graph.node('MatMul', [graph.input('x', 'float32', ['n', 3]), weight('body', 3, 3)]);
  graph.output(head(graph, hidden, weight), 'float32', ['n', 5]);
  return graph.model();
}

const heads: Readonly<Record<string, Head>> = {
  'a transposed Gemm': (graph, x, weight) =>
    graph.node('Gemm', [x, weight('w', 5, 3), weight('b', 5)], { transB: int(1) }),
  'a Gemm without bias': (graph, x, weight) => graph.node('Gemm', [x, weight('w', 3, 5)]),
  'a MatMul': (graph, x, weight) => graph.node('MatMul', [x, weight('w', 3, 5)]),
  'a bias plus a MatMul': (graph, x, weight) =>
    graph.node('Add', [weight('b', 5), graph.node('MatMul', [x, weight('w', 3, 5)])]),
};

for (const [name, head] of Object.entries(heads))
  test(`replaceHead resizes and zeroes ${name}, and keeps the body`, () => {
    const model = replaceHead(classifier(head), 2);
    assert.ok(model);
    const { outputs, initializers } = model.graph;
    assert.deepEqual(outputs[0]?.shape, ['n', 2]);
    const undeclared = { ...model, graph: { ...model.graph, outputs: [] } };
    assert.deepEqual(inferShapes(undeclared).get(outputs[0].name)?.shape, ['n', 2]);
    for (const { name, data } of initializers)
      assert.deepEqual(
        [data.length, new Set<unknown>(data)],
        name === 'body' ? [9, new Set([1])] : [name === 'w' ? 6 : 2, new Set([0])],
      );
  });

test('replaceHead leaves a model that does not end in a linear layer of its own', () => {
  const activated: Head = (graph, x, weight) =>
    graph.node('Relu', [graph.node('MatMul', [x, weight('w', 3, 5)])]);
  const tied: Head = (graph, x) => graph.node('MatMul', [x, 'body']);
  for (const head of [activated, tied]) assert.equal(replaceHead(classifier(head), 2), undefined);
});
