import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { createGraphBuilder, float32Tensor, type GraphBuilder, int, type Model } from '@murmuration/graph';
import { attentionMasks, splitAttention } from '../../../src/index.ts';
import { assertEqualResults, operatorCounts } from './equal-results.ts';

interface Written {
  readonly length?: number;
  /** What lies between the product and the mask. */
  readonly scale?: (builder: GraphBuilder, scores: string) => string;
  /** What lies between the weights and the values. */
  readonly after?: (builder: GraphBuilder, weights: string) => string;
}

/** Attention of two heads with a causal mask, and two values that begin as its queries do. */
function attention({ length = 300, scale = (_, x) => x, after = (_, x) => x }: Written = {}): Model {
  const builder = createGraphBuilder('attention');
  const query = builder.input('query', 'float32', [2, length, 4]);
  const keys = builder.input('keys', 'float32', [2, 4, length]);
  const values = builder.input('values', 'float32', [2, length, 3]);
  const hidden = Float32Array.from({ length: length ** 2 }, (_, index) =>
    index % length > Math.floor(index / length) ? -1e9 : 0,
  );
  const mask = builder.initializer(float32Tensor('mask', hidden, [length, length]));
  const scores = scale(builder, builder.node('MatMul', [query, keys]));
  const weights = builder.node('Softmax', [builder.node('Add', [mask, scores])], { axis: int(-1) });
  builder.output(builder.node('MatMul', [after(builder, weights), values]), 'float32');
  return builder.model();
}

const causal = new Set(['mask']);

describe('splitAttention', () => {
  for (const [name, written] of Object.entries({
    'plain scores': {},
    'scores that are divided and multiplied': {
      scale: (builder, scores) =>
        builder.node('Mul', [builder.node('Div', [scores, builder.float32(2)]), builder.float32(0.7)]),
    },
    'scores that are capped': {
      scale: (builder, scores) => builder.node('Mul', [builder.node('Tanh', [scores]), builder.float32(5)]),
    },
    'a length of whole blocks': { length: 256 },
  } satisfies Readonly<Record<string, Written>>))
    test(`computes the same for ${name}, without the keys behind a block`, async () => {
      const whole = attention(written);
      assert.deepEqual(attentionMasks(whole), ['mask']);
      const split = splitAttention(whole, causal);
      assert.equal(operatorCounts(split).Softmax, Math.ceil((written.length ?? 300) / 128));
      await assertEqualResults(whole, split);
    });

  test('leaves attention whose mask is not said to be causal', () => {
    const whole = attention();
    assert.equal(splitAttention(whole, new Set()), whole);
  });

  test('finds none where somebody else reads the weights, or queries are few', () => {
    assert.deepEqual(attentionMasks(attention({ length: 128 })), []);
    const read = attention({
      after: (builder, weights) => {
        builder.output(builder.node('ReduceMax', [weights]), 'float32');
        return weights;
      },
    });
    assert.deepEqual(attentionMasks(read), []);
  });
});
