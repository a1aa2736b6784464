import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  createGraphBuilder,
  float32Tensor,
  type GraphBuilder,
  gpt,
  int,
  type Model,
} from '@murmuration/graph';
import { Tensor } from 'onnxruntime-node';
import { withCausalBlocks } from '../../src/graph/causal-attention.ts';

const length = 200;

/** Attention of one head with the mask that `write` gives. */
function attention(write: (builder: GraphBuilder) => string): Model {
  const builder = createGraphBuilder('attention');
  const scores = builder.node('MatMul', [
    builder.input('query', 'float32', [1, length, 4]),
    builder.input('keys', 'float32', [1, 4, length]),
  ]);
  const weights = builder.node('Softmax', [builder.node('Add', [scores, write(builder)])], { axis: int(-1) });
  const values = builder.input('values', 'float32', [1, length, 4]);
  builder.output(builder.node('MatMul', [weights, values]), 'float32');
  return builder.model();
}

const maskOf = (value: (query: number, key: number) => number): Float32Array =>
  Float32Array.from({ length: length ** 2 }, (_, index) => value(Math.floor(index / length), index % length));

const constant =
  (value: (query: number, key: number) => number) =>
  (builder: GraphBuilder): string =>
    builder.initializer(float32Tensor('mask', maskOf(value), [length, length]));

const causal = (query: number, key: number): number => (key > query ? Number.NEGATIVE_INFINITY : 0);

const blocksOf = async (model: Model, given: Readonly<Record<string, Tensor>> = {}): Promise<number> =>
  (await withCausalBlocks(model, given)).graph.nodes.filter(({ operator }) => operator === 'Softmax').length;

describe('withCausalBlocks', () => {
  test('splits attention whose mask is a constant, is computed, or is a weight that never trains', async () => {
    assert.equal(await blocksOf(attention(constant(causal))), 2);
    const computed = (builder: GraphBuilder): string => {
      const positions = builder.node('Range', [builder.int64(0), builder.int64(length), builder.int64(1)]);
      const queries = builder.node('Unsqueeze', [positions, builder.int64s([1])]);
      const isLater = builder.node('Greater', [positions, queries]);
      return builder.node('Where', [isLater, builder.float32(-65_504), builder.float32(0)]);
    };
    assert.equal(await blocksOf(attention(computed)), 2);
    const given = (builder: GraphBuilder): string => builder.input('frozen', 'float32', [length, length]);
    const frozen = new Tensor('float32', maskOf(causal), [length, length]);
    assert.equal(await blocksOf(attention(given), { frozen }), 2);
  });

  test('leaves other masks: open ones, rows that see nothing, and those that samples decide', async () => {
    assert.equal(await blocksOf(attention(constant(() => 0))), 1);
    assert.equal(
      await blocksOf(attention(constant((query, key) => (query === 7 ? -1e9 : causal(query, key))))),
      1,
    );
    assert.equal(
      await blocksOf(attention((builder) => builder.input('mask', 'float32', [length, length]))),
      1,
    );
  });

  test('splits the attention of gpt, whose samples have one size', async () => {
    const model = gpt({ vocabulary: 16, context: 300, width: 8, layers: 2, heads: 2 });
    const inputs = model.graph.inputs.map((input) =>
      input.type === 'int64' ? { ...input, shape: [2, 300] } : input,
    );
    assert.equal(await blocksOf({ ...model, graph: { ...model.graph, inputs } }), 6);
  });
});
