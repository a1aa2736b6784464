import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Attributes, createGraphBuilder, float, int, ints, type Model } from '@murmuration/graph';
import { transposeInProducts } from '../../../src/autodiff/passes/transpose-in-products.ts';
import { assertEqualResults, operatorCounts } from './equal-results.ts';

const product = (operator: string, x: readonly number[], attributes: Attributes = {}): Model => {
  const builder = createGraphBuilder('product');
  const weight = builder.node('Transpose', [builder.input('weight', 'float32', [4, 4])]);
  const inputs = [builder.input('x', 'float32', x), weight];
  builder.output(builder.node(operator, inputs, attributes), 'float32');
  return builder.model();
};

for (const [name, model, operator] of [
  ['a batch of rows', product('MatMul', [2, 3, 4]), 'FusedMatMul'],
  ['a scaled product', product('FusedMatMul', [3, 4], { alpha: float(0.5) }), 'FusedMatMul'],
  ['a product that transposes already', product('Gemm', [3, 4], { transB: int(1) }), 'Gemm'],
] as const)
  test(`transposeInProducts lets ${name} transpose`, async () => {
    const turned = transposeInProducts(model);
    assert.deepEqual(operatorCounts(turned), { [operator]: 1 });
    await assertEqualResults(model, turned);
  });

test('transposeInProducts leaves a product with a vector as it is', () => {
  const model = product('MatMul', [4]);
  assert.equal(transposeInProducts(model), model);
});

test('transposeInProducts leaves a transposition that keeps the order as it is', () => {
  const builder = createGraphBuilder('same');
  const weight = builder.input('weight', 'float32', [4, 4]);
  const same = builder.node('Transpose', [weight], { perm: ints([0, 1]) });
  builder.output(builder.node('MatMul', [builder.input('x', 'float32', [3, 4]), same]), 'float32');
  const model = builder.model();
  assert.equal(transposeInProducts(model), model);
});
