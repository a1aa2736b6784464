import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { createGraphBuilder, type FrozenWeight, storeWeights } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor } from '@murmuration/models';
import { openFrozenWeights } from '@murmuration/training';
import { createRememberingModel, type RememberingModelInit } from '../../src/index.ts';

const [vocabulary, width, hidden] = [96, 64, 192];
const config = {
  model_type: 'llama',
  vocab_size: vocabulary,
  hidden_size: width,
  intermediate_size: hidden,
  num_hidden_layers: 1,
  num_attention_heads: 2,
  max_position_embeddings: 16,
  tie_word_embeddings: true,
};
const layer = 'model.layers.0';
const shapes: Readonly<Record<string, readonly number[]>> = {
  'model.embed_tokens': [vocabulary, width],
  'model.norm': [width],
  [`${layer}.input_layernorm`]: [width],
  [`${layer}.post_attention_layernorm`]: [width],
  ...Object.fromEntries([...'qkvo'].map((part) => [`${layer}.self_attn.${part}_proj`, [width, width]])),
  [`${layer}.mlp.gate_proj`]: [hidden, width],
  [`${layer}.mlp.up_proj`]: [hidden, width],
  [`${layer}.mlp.down_proj`]: [width, hidden],
};

/** Its values have a mean above zero, so that the blocks' zero points are far from 8. One matrix has 8 bits. */
function quantizedCheckpoint(): Checkpoint {
  const random = createRandom('weights');
  const weights = Object.entries(shapes).map(
    ([name, shape]): FrozenWeight => ({
      name: `${name}.weight`,
      shape,
      ...(shape.length > 1 && { bits: name.endsWith('k_proj') ? 8 : 4 }),
    }),
  );
  const graph = createGraphBuilder('frozen');
  for (const { name, shape } of weights) graph.input(name, 'float32', shape);
  const blob = storeWeights(weights, {
    tensor(name) {
      const [rows = 1, columns = 1] = shapes[name.replace('.weight', '')] ?? [];
      return Float32Array.from({ length: rows * columns }, () => (random.unit() - 0.4) / 4);
    },
  });
  const frozen = openFrozenWeights(graph.model({ 'murmuration.frozen': JSON.stringify(weights) }), blob);
  const tensors = weights.map(({ name, shape }): [string, CheckpointTensor] => [
    name,
    { shape, storage: 'float32', read: () => frozen.tensor(name), readNibbles: () => frozen.nibbles(name) },
  ]);
  return { config, tensors: new Map(tensors), tokenizer: undefined };
}

const checkpoint = quantizedCheckpoint();

async function logitsBy(how: Omit<RememberingModelInit, 'threads'>): Promise<readonly number[]> {
  const model = await createRememberingModel(checkpoint, { threads: 1, ...how });
  const reading = model.begin();
  const rows = [...(await reading.read([[5, 80, 33, 2]])), ...(await reading.read([[61]]))];
  await model.close();
  return rows.flatMap((row) => [...row]);
}

for (const bits of [4, 8, 32] as const)
  test(`createRememberingModel gives the same logits with its weights in files: ${bits} bits`, async () => {
    assert.deepEqual(await logitsBy({ bits, usesFiles: true }), await logitsBy({ bits }));
  });

test('createRememberingModel on 4 bits is within 2 % of the same weights as float32', async () => {
  const [exact, bytes, nibbles] = [
    await logitsBy({ bits: 32 }),
    await logitsBy({ bits: 8 }),
    await logitsBy({ bits: 4 }),
  ];
  const errors = nibbles.map((value, index) => value - (exact[index] as number));
  const difference = Math.hypot(...errors) / Math.hypot(...exact);
  assert.ok(difference < 0.02, `they differ by ${difference}`);
  assert.notDeepEqual(nibbles, bytes);
});
