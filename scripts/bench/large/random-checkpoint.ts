/**
 * Writes a Hugging Face folder with the shapes of a real model, random bfloat16 weights and SmolLM2's tokenizer.
 *
 *     node --conditions=murmuration-source scripts/bench/large/random-checkpoint.ts 7b FOLDER [SEED]
 */
import { mkdirSync } from 'node:fs';
import { createRandom } from '@murmuration/base';
import { type CheckpointTensor, saveFolder } from '@murmuration/models';
import { downloadModel } from '@murmuration/models/hub';
import { readTokenizerFiles } from '@murmuration/tokenizer';

export interface ModelShape {
  readonly width: number;
  readonly hidden: number;
  readonly layers: number;
  readonly heads: number;
  readonly keyHeads: number;
  /** Whether the output layer is the embedding. */
  readonly isTied: boolean;
}

/** Llama decoders. `1b` has the layers of Llama 3.2 1B, and `7b` those of Mistral 7B. */
export const modelShapes = {
  '16m': { width: 256, hidden: 768, layers: 4, heads: 4, keyHeads: 2, isTied: true },
  '0.1b': { width: 768, hidden: 2_048, layers: 10, heads: 12, keyHeads: 4, isTied: true },
  '0.5b': { width: 1_280, hidden: 3_584, layers: 25, heads: 20, keyHeads: 4, isTied: true },
  '1b': { width: 2_048, hidden: 8_192, layers: 16, heads: 32, keyHeads: 8, isTied: true },
  '7b': { width: 4_096, hidden: 14_336, layers: 32, heads: 32, keyHeads: 8, isTied: false },
} as const satisfies Readonly<Record<string, ModelShape>>;

/** `initializer_range` of Llama. */
const deviation = 0.02;

const countOf = (shape: readonly number[]): number => shape.reduce((product, size) => product * size, 1);

/** Sums of two uniform numbers. xorshift32 is inlined, since `Random` takes several times as long. */
function randomValues(count: number, deviation: number, seed: string): Float32Array {
  const values = new Float32Array(count);
  const scale = (deviation * Math.sqrt(6)) / 2 ** 16;
  let state = createRandom(seed).uint32() | 1;
  for (let index = 0; index < count; index++) {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    values[index] = ((state & 0xffff) - (state >>> 16)) * scale;
  }
  return values;
}

function randomTensors(
  { width, hidden, layers, heads, keyHeads, isTied }: ModelShape,
  vocabulary: number,
  seed: string,
): ReadonlyMap<string, CheckpointTensor> {
  const tensors = new Map<string, CheckpointTensor>();
  const add = (name: string, shape: readonly number[], read: () => Float32Array): void =>
    void tensors.set(`${name}.weight`, { shape, storage: 'float32', read });
  const norm = (name: string): void => add(name, [width], () => new Float32Array(width).fill(1));
  const matrix = (name: string, shape: readonly number[], factor: number = 1): void =>
    add(name, shape, () => randomValues(countOf(shape), factor * deviation, `${seed}/${name}`));
  const keyWidth = (width / heads) * keyHeads;
  // As in GPT-2, so that the residual stream does not grow with the depth.
  const residual = 1 / Math.sqrt(2 * layers);
  matrix('model.embed_tokens', [vocabulary, width]);
  for (let layer = 0; layer < layers; layer++) {
    const at = `model.layers.${layer}`;
    norm(`${at}.input_layernorm`);
    matrix(`${at}.self_attn.q_proj`, [width, width]);
    matrix(`${at}.self_attn.k_proj`, [keyWidth, width]);
    matrix(`${at}.self_attn.v_proj`, [keyWidth, width]);
    matrix(`${at}.self_attn.o_proj`, [width, width], residual);
    norm(`${at}.post_attention_layernorm`);
    matrix(`${at}.mlp.gate_proj`, [hidden, width]);
    matrix(`${at}.mlp.up_proj`, [hidden, width]);
    matrix(`${at}.mlp.down_proj`, [width, hidden], residual);
  }
  norm('model.norm');
  if (!isTied) matrix('lm_head', [vocabulary, width]);
  return tensors;
}

/** Writes one tensor at a time, in shards of 5 GB. Returns the number of parameters. */
export async function writeRandomCheckpoint(
  folder: string,
  shape: ModelShape,
  seed: string = 'random',
): Promise<number> {
  const tokenizer = readTokenizerFiles(
    await downloadModel({ repository: 'HuggingFaceTB/SmolLM2-135M-Instruct' }, { isTokenizer: true }),
  );
  const config = {
    architectures: ['LlamaForCausalLM'],
    model_type: 'llama',
    hidden_size: shape.width,
    intermediate_size: shape.hidden,
    num_hidden_layers: shape.layers,
    num_attention_heads: shape.heads,
    num_key_value_heads: shape.keyHeads,
    tie_word_embeddings: shape.isTied,
    vocab_size: tokenizer.vocabulary,
    max_position_embeddings: 8_192,
    hidden_act: 'silu',
    rms_norm_eps: 1e-5,
    rope_theta: 10_000,
    bos_token_id: tokenizer.begin,
    eos_token_id: tokenizer.end,
  };
  const tensors = randomTensors(shape, tokenizer.vocabulary, seed);
  mkdirSync(folder, { recursive: true });
  await saveFolder(folder, { config, tensors, tokenizer }, { storage: 'bfloat16' });
  return [...tensors.values()].reduce((sum, { shape }) => sum + countOf(shape), 0);
}

if (import.meta.main) {
  const [name = '', folder, seed] = process.argv.slice(2);
  if (!Object.hasOwn(modelShapes, name) || !folder)
    throw new Error(`Usage: random-checkpoint.ts ${Object.keys(modelShapes).join('|')} FOLDER [SEED]`);
  const parameters = await writeRandomCheckpoint(folder, modelShapes[name as keyof typeof modelShapes], seed);
  console.log(`${folder} has ${parameters.toLocaleString('en')} parameters`);
}
