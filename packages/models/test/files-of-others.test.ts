/** The same models as files have them that other versions of transformers wrote, and files that are refused. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFixture } from '../../../test/tiny-checkpoints.ts';
import type { CheckpointErrorCode } from '../src/errors.ts';
import { CheckpointError } from '../src/errors.ts';
import { type Checkpoint, graphOf } from '../src/index.ts';
import { runGraph, tokensTensor } from './graphs/run-graph.ts';

type Config = Checkpoint['config'];

const withConfig = (checkpoint: Checkpoint, config: Config): Checkpoint => ({ ...checkpoint, config });

const withSettings = (checkpoint: Checkpoint, settings: Config): Checkpoint =>
  withConfig(checkpoint, { ...checkpoint.config, ...settings });

/** Other names for some weights; no name for those that are not there. */
const renamed = (checkpoint: Checkpoint, rename: (name: string) => string | undefined): Checkpoint => ({
  ...checkpoint,
  tensors: new Map(
    [...checkpoint.tensors].flatMap(([name, tensor]) => {
      const other = rename(name);
      return other === undefined ? [] : [[other, tensor] as const];
    }),
  ),
});

const withWeight = (checkpoint: Checkpoint, name: string): Checkpoint => {
  const tensor = { shape: [1], storage: 'float32', read: () => Float32Array.of(0) };
  return { ...checkpoint, tensors: new Map([...checkpoint.tensors, [name, tensor]]) };
};

const without = (config: Config, ...names: readonly string[]): Config =>
  Object.fromEntries(Object.entries(config).filter(([name]) => !names.includes(name)));

/** What took the place of the settings of rotary embeddings, by fixture, and settings that are left to defaults. */
const olderSettings: Readonly<Record<string, readonly [Config, ...string[]]>> = {
  llama: [{ rope_theta: 10_000, rope_scaling: null }, 'head_dim', 'tie_word_embeddings'],
  'llama-linear': [{ rope_theta: 100, rope_scaling: { type: 'linear', factor: 4 } }],
  'llama-dynamic': [{ rope_theta: 100, rope_scaling: { type: 'dynamic', factor: 2 } }],
  'llama-llama3': [
    {
      rope_theta: 100,
      rope_scaling: {
        rope_type: 'llama3',
        factor: 8,
        low_freq_factor: 1,
        high_freq_factor: 4,
        original_max_position_embeddings: 32,
      },
    },
  ],
  qwen2: [{ rope_theta: 10_000 }, 'layer_types'],
  gemma2: [{}, 'layer_types', 'tie_word_embeddings', 'hidden_activation', 'rms_norm_eps'],
  gemma3: [
    {
      rope_theta: 1_000,
      rope_local_base_freq: 100,
      rope_scaling: { rope_type: 'linear', factor: 8 },
      sliding_window_pattern: 2,
    },
    'layer_types',
  ],
  phi3: [
    {
      rope_theta: 100,
      partial_rotary_factor: 0.5,
      rope_scaling: { type: 'su', short_factor: [1, 1.5], long_factor: [2, 3] },
    },
  ],
  olmo3: [
    { rope_theta: 100, rope_scaling: { rope_type: 'yarn', factor: 16, original_max_position_embeddings: 4 } },
  ],
  smollm3: [{}, 'layer_types', 'no_rope_layers', 'tie_word_embeddings'],
  granitemoehybrid: [{ layer_types: ['attention', 'attention'] }],
  lfm2: [
    { full_attn_idxs: [1], block_ff_dim: 32, intermediate_size: 7 },
    'layer_types',
    'tie_word_embeddings',
  ],
  apertus: [{}, 'hidden_act', 'rms_norm_eps'],
  gpt_neox: [{ rotary_emb_base: 100, rotary_pct: 0.5 }, 'use_parallel_residual'],
};

for (const [name, [settings, ...missing]] of Object.entries(olderSettings))
  test(`graphOf makes the same of settings as older files have them: ${name}`, () => {
    const { checkpoint } = readFixture(name);
    const config = { ...without(checkpoint.config, 'rope_parameters', ...missing), ...settings };
    assert.deepEqual(graphOf(withConfig(checkpoint, config)).graph, graphOf(checkpoint).graph);
  });

/** A decoder inside a model that sees, too. */
const seeing = (checkpoint: Checkpoint, type = 'gemma3'): Checkpoint =>
  withWeight(
    withConfig(
      renamed(checkpoint, (name) => `language_model.${name}`),
      { model_type: type, text_config: checkpoint.config, vision_config: {} },
    ),
    'vision_tower.vision_model.post_layernorm.bias',
  );

/** Checkpoints whose weights have other names, or that have more than the model needs. */
const otherNames: Readonly<Record<string, (checkpoint: Checkpoint) => Checkpoint>> = {
  gpt2: (checkpoint) =>
    withWeight(
      renamed(checkpoint, (name) => name.replace('transformer.', '')),
      'h.0.attn.bias',
    ),
  gpt_neox: (checkpoint) => renamed(checkpoint, (name) => name.replace('lm_head', 'embed_out')),
  gemma3: seeing,
  ministral3: (checkpoint) => seeing(checkpoint, 'mistral3'),
  'llama-llama3': (checkpoint) => withWeight(checkpoint, 'lm_head.weight'),
  llama: (checkpoint) => withWeight(checkpoint, 'model.layers.0.self_attn.rotary_emb.inv_freq'),
};

for (const [name, change] of Object.entries(otherNames))
  test(`graphOf finds the weights of other files: ${name}`, async () => {
    const { checkpoint, tokens, logits } = readFixture(name);
    const model = graphOf(change(checkpoint));
    const given = await runGraph(model, { tokens: tokensTensor(tokens) });
    assert.ok(given.logits?.every((value, index) => Math.abs(value - (logits[index] as number)) < 1e-4));
  });

const llama = readFixture('llama').checkpoint;
const gpt2 = readFixture('gpt2').checkpoint;
const granite4 = readFixture('granitemoehybrid').checkpoint;
const gemma2 = readFixture('gemma2').checkpoint;

const refused: Readonly<Record<string, readonly [Checkpoint, CheckpointErrorCode, RegExp]>> = {
  'another architecture': [
    withSettings(llama, { model_type: 'mamba' }),
    'unknown-architecture',
    /"mamba" is not supported \(supported: llama, mistral, .*olmo2, .*\)/,
  ],
  'no architecture': [withConfig(llama, {}), 'unknown-architecture', /model_type is missing/],
  'a name that every object has': [
    withSettings(llama, { model_type: 'constructor' }),
    'unknown-architecture',
    /model_type "constructor" is not supported/,
  ],
  'another activation': [
    withSettings(llama, { hidden_act: 'mish' }),
    'unknown-architecture',
    /activation mish is not supported \(supported: silu, /,
  ],
  'another way to turn': [
    withSettings(llama, { rope_parameters: { rope_type: 'mrope', rope_theta: 100 } }),
    'unknown-architecture',
    /mrope on 8 of 8 channels is not supported \(supported: default, /,
  ],
  'rotary embeddings on a part of the channels where transformers has all': [
    withSettings(llama, { partial_rotary_factor: 0.5 }),
    'unknown-architecture',
    /default on 4 of 8 channels .* covers the whole head/,
  ],
  'layers of another kind': [
    withSettings(gemma2, { layer_types: ['full_attention', 'chunked_attention'] }),
    'unknown-architecture',
    /layer type chunked_attention is not supported/,
  ],
  'Granite 4 with Mamba layers': [
    withSettings(granite4, { layer_types: ['mamba', 'attention'] }),
    'unknown-architecture',
    /layer type mamba is not supported/,
  ],
  'Granite 4 with experts': [
    withSettings(granite4, { num_local_experts: 64 }),
    'unknown-architecture',
    /num_local_experts=64 is not supported/,
  ],
  'another decoder beside the vision tower of Ministral 3': [
    seeing(llama, 'mistral3'),
    'unknown-architecture',
    /model_type=llama is not supported \(supported: ministral3\)/,
  ],
  'attention that looks ahead': [
    withSettings(gemma2, { use_bidirectional_attention: true }),
    'unknown-architecture',
    /use_bidirectional_attention=true is not supported \(supported: false\)/,
  ],
  'attention to another text': [
    withSettings(gpt2, { add_cross_attention: true }),
    'unknown-architecture',
    /add_cross_attention/,
  ],
  'weights without a place': [
    withWeight(llama, 'model.layers.0.self_attn.q_norm.weight'),
    'unknown-architecture',
    /weight model\.layers\.0\.self_attn\.q_norm\.weight is not part of/,
  ],
  'fewer layers than there are': [
    withSettings(llama, { num_hidden_layers: 1 }),
    'unknown-architecture',
    /weight model\.layers\.1\..* is not part of/,
  ],
  'more layers than there are': [
    withSettings(llama, { num_hidden_layers: 3 }),
    'bad-checkpoint',
    /has no weight model\.layers\.2\.input_layernorm\.weight\./,
  ],
  'no head': [
    renamed(llama, (name) => (name === 'lm_head.weight' ? undefined : name)),
    'bad-checkpoint',
    /has no weight lm_head\.weight/,
  ],
  'another width': [
    withSettings(llama, { intermediate_size: 32 }),
    'bad-checkpoint',
    /mlp\.up_proj\.weight has shape \[24,16\], but config.json implies \[32,16\]/,
  ],
  'heads that do not divide the width': [
    withSettings(llama, { num_attention_heads: 3, head_dim: null }),
    'bad-checkpoint',
    /: 3 attention heads/,
  ],
  'a text where a number belongs': [
    withSettings(gpt2, { n_layer: '2' }),
    'bad-checkpoint',
    /config\.json: n_layer must be a positive integer, got "2"\./,
  ],
};

for (const [what, [checkpoint, code, says]] of Object.entries(refused))
  test(`graphOf refuses ${what}`, () => {
    assert.throws(
      () => graphOf(checkpoint),
      (error: unknown) => {
        assert.ok(error instanceof CheckpointError);
        assert.match(error.message, says);
        assert.equal(error.code, code);
        return true;
      },
    );
  });
