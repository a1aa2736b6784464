import { createRandom } from '@murmuration/base';
import { countOf } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor } from '../checkpoint.ts';

export interface TrunkSizes {
  readonly vocabulary: number;
  readonly context: number;
  readonly width: number;
  readonly layers: number;
  readonly heads: number;
  /** In each feed-forward layer. */
  readonly neurons: number;
}

/** Of a uniform distribution with the usual standard deviation, 0.02. */
const initialLimit = 0.02 * Math.sqrt(3);

function shapesOf({
  vocabulary,
  width,
  layers,
  neurons,
}: TrunkSizes): readonly (readonly [string, readonly number[]])[] {
  const ofLayer = Object.entries({
    input_layernorm: [width],
    ...Object.fromEntries(['q', 'k', 'v', 'o'].map((name) => [`self_attn.${name}_proj`, [width, width]])),
    post_attention_layernorm: [width],
    'mlp.gate_proj': [neurons, width],
    'mlp.up_proj': [neurons, width],
    'mlp.down_proj': [width, neurons],
  });
  return [
    ['embed_tokens', [vocabulary, width]],
    ...Array.from({ length: layers }, (_, layer) =>
      ofLayer.map(([name, shape]) => [`layers.${layer}.${name}`, shape] as const),
    ).flat(),
    ['norm', [width]],
  ];
}

/** An untrained Llama, whose output head is its embedding. Its matrices are uniform within ±`limit`. */
export function randomTrunk(sizes: TrunkSizes, seed: string, limit: number = initialLimit): Checkpoint {
  const random = createRandom(seed);
  const tensors = shapesOf(sizes).map(([name, shape]): [string, CheckpointTensor] => {
    const draw = (): number => (shape.length === 1 ? 1 : limit * (2 * random.unit() - 1));
    const values = new Float32Array(countOf(shape)).map(draw);
    return [`model.${name}.weight`, { shape, storage: 'float32', read: () => values }];
  });
  const config = {
    architectures: ['LlamaForCausalLM'],
    model_type: 'llama',
    vocab_size: sizes.vocabulary,
    hidden_size: sizes.width,
    intermediate_size: sizes.neurons,
    num_hidden_layers: sizes.layers,
    num_attention_heads: sizes.heads,
    max_position_embeddings: sizes.context,
    tie_word_embeddings: true,
  };
  return { config, tensors: new Map(tensors), tokenizer: undefined };
}
