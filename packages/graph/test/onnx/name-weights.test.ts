import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createGraphBuilder,
  float32Tensor,
  type Model,
  nameWeights,
  readModel,
  writeModel,
} from '../../src/index.ts';
import { decodeModel, encodeModel } from '../../src/onnx/message.ts';

/** Two products and a sum; `modules` are those of the nodes, in order. */
function exported(weights: readonly string[], nodes: readonly string[]): Model {
  const builder = createGraphBuilder('exported');
  let x = builder.input('x', 'float32', ['batch', 2]);
  for (const [index, name] of weights.entries()) {
    const shape = index === 2 ? [2] : [2, 2];
    builder.initializer(float32Tensor(name, new Float32Array(index === 2 ? 2 : 4).fill(index), shape));
    x = builder.node(index === 2 ? 'Add' : 'MatMul', [x, name]);
  }
  builder.output(x, 'float32');
  const { graph, ...rest } = builder.model();
  const named = graph.nodes.map((node, index) => ({ ...node, name: nodes[index] ?? node.name }));
  return { ...rest, graph: { ...graph, nodes: named } };
}

const namesOf = ({ graph }: Model): readonly string[] => graph.initializers.map(({ name }) => name);

test('nameWeights takes names from the paths of the older exporter, and keeps the old ones as aliases', () => {
  const file = exported(
    ['onnx::MatMul_26', 'onnx::MatMul_27', '31'],
    ['/layers.0/up/MatMul', '/layers.0/down/MatMul', '/layers.0/down/Add'],
  );
  const { graph } = nameWeights(file);
  const names = ['layers.0.up.weight', 'layers.0.down.weight', 'layers.0.down.bias'];
  assert.deepEqual(namesOf({ ...file, graph }), names);
  assert.deepEqual(
    graph.nodes.map(({ inputs }) => inputs[1]),
    names,
  );
  assert.deepEqual(
    graph.initializers.map(({ alias }) => alias),
    namesOf(file),
  );
});

test('nameWeights leaves names alone that mean something, and weights whose module is not known', () => {
  const file = exported(['layers.up', 'onnx::MatMul_27', 'val_3'], ['/layers/up/MatMul', '/MatMul_1', 'sum']);
  assert.deepEqual(namesOf(nameWeights(file)), namesOf(file));
  const taken = exported(['up.weight', 'onnx::MatMul_27'], ['/other/MatMul', '/up/MatMul']);
  assert.deepEqual(namesOf(nameWeights(taken)), namesOf(taken));
});

test("nameWeights takes names from the newer exporter's metadata", () => {
  const message = decodeModel(writeModel(exported(['val_0', 'val_1', 'val_2'], [])));
  const graph = message.graph as { readonly node: readonly object[] };
  const node = graph.node.map((each, index) => ({
    ...each,
    metadataProps: [
      { key: 'pkg.torch.onnx.class_hierarchy', value: "['Net', 'aten.linear.default']" },
      { key: 'pkg.torch.onnx.name_scopes', value: `['', 'layers', 'layers.${index}', 'linear_${index}']` },
    ],
  }));
  const file = readModel(encodeModel({ ...message, graph: { ...graph, node } }));
  assert.deepEqual(namesOf(nameWeights(file)), ['layers.0.weight', 'layers.1.weight', 'layers.2.bias']);
});
