import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, type GraphBuilder, int, ints } from '@murmuration/graph';
import { dropIdentities } from '../../../src/autodiff/passes/drop-identities.ts';
import { assertEqualResults, operatorCounts } from './equal-results.ts';

type Write = (builder: GraphBuilder, x: string) => string;

/** A node between two others, so that it gives no output of the graph. */
const between = (write: Write) => {
  const builder = createGraphBuilder('between');
  const x = builder.node('Tanh', [builder.input('x', 'float32', [2, 3])]);
  builder.output(builder.node('Exp', [write(builder, x)]), 'float32');
  return builder.model();
};

const nothing: Readonly<Record<string, Write>> = {
  'a conversion to the same type': (builder, x) => builder.node('Cast', [x], { to: int(1) }),
  'a Reshape to the same shape': (builder, x) => builder.node('Reshape', [x, builder.int64s([2, 3])]),
  'an Expand to the same shape': (builder, x) => builder.node('Expand', [x, builder.int64s([1, 3])]),
  'a transposition that keeps the order': (builder, x) =>
    builder.node('Transpose', [x], { perm: ints([0, 1]) }),
  'a slice that takes all': (builder, x) =>
    builder.node('Slice', [x, ...[0, 9, -1].map((each) => builder.int64s([each]))]),
  'joining with nothing': (builder, x) =>
    builder.node(
      'Concat',
      [x, builder.node('Slice', [x, ...[3, 9, 1].map((each) => builder.int64s([each]))])],
      { axis: int(1) },
    ),
  'a product with 1': (builder, x) => builder.node('Mul', [builder.float32(1), x]),
  'a division by 1': (builder, x) => builder.node('Div', [x, builder.float32(1)]),
  'several of them': (builder, x) =>
    builder.node('Identity', [builder.node('Mul', [builder.node('Identity', [x]), builder.float32(1)])]),
};

for (const [name, write] of Object.entries(nothing))
  test(`dropIdentities leaves out ${name}`, async () => {
    const model = between(write);
    const dropped = dropIdentities(model);
    assert.deepEqual(operatorCounts(dropped), { Tanh: 1, Exp: 1 });
    await assertEqualResults(model, dropped);
  });

const something: Readonly<Record<string, Write>> = {
  'a conversion to another type': (builder, x) =>
    builder.node('Cast', [builder.node('Cast', [x], { to: int(11) })], { to: int(1) }),
  'a Reshape to another shape': (builder, x) => builder.node('Reshape', [x, builder.int64s([3, 2])]),
  'a slice that turns the order round': (builder, x) =>
    builder.node('Slice', [x, ...[-1, -9, 1, -1].map((each) => builder.int64s([each]))]),
  'a transposition': (builder, x) => builder.node('Transpose', [x]),
  'a product with 1 that adds an axis': (builder, x) =>
    builder.node('Mul', [x, builder.node('Reshape', [builder.float32(1), builder.int64s([1, 1, 1])])]),
  'a division of 1': (builder, x) => builder.node('Div', [builder.float32(1), x]),
};

for (const [name, write] of Object.entries(something))
  test(`dropIdentities keeps ${name}`, () => {
    const model = between(write);
    assert.equal(dropIdentities(model), model);
  });

test('dropIdentities keeps what gives an output of the graph', () => {
  const builder = createGraphBuilder('output');
  builder.output(builder.node('Identity', [builder.input('x', 'float32', [2])]), 'float32', [2]);
  const model = builder.model();
  assert.equal(dropIdentities(model), model);
});

test('dropIdentities keeps a product with a parameter that begins as 1', () => {
  const builder = createGraphBuilder('parameter');
  const gain = builder.initializer({ name: 'gain', type: 'float32', shape: [], data: Float32Array.of(1) });
  const scaled = builder.node('Mul', [builder.input('x', 'float32', [2]), gain]);
  builder.output(builder.node('Exp', [scaled]), 'float32', [2]);
  const model = builder.model();
  assert.equal(dropIdentities(model, ['gain']), model);
  assert.deepEqual(operatorCounts(dropIdentities(model)), { Exp: 1 });
});
