/** The decoders that are known: one entry for each `model_type`, as small as what tells it from the others. */
import type { Architecture } from './architecture.ts';
import type { Config, Settings, SettingsForm } from './settings.ts';

const llama: Architecture = {
  settings: {
    names: { norm_eps: 'rms_norm_eps' },
    defaults: { hidden_act: 'silu', rope_theta: 10_000, norm_eps: 1e-6 },
  },
  weights: {
    roots: ['model.', ''],
    embedding: 'embed_tokens',
    layers: 'layers',
    norm: 'norm',
    heads: ['lm_head'],
    attention: {
      before: 'input_layernorm',
      inputs: { query: 'self_attn.q_proj', key: 'self_attn.k_proj', value: 'self_attn.v_proj' },
      output: 'self_attn.o_proj',
    },
    perceptron: {
      before: 'post_attention_layernorm',
      gate: 'mlp.gate_proj',
      up: 'mlp.up_proj',
      down: 'mlp.down_proj',
    },
    beside: /\.rotary_emb\.inv_freq$/,
  },
  norm: 'mean-square',
  turns: 'wholly',
};

/** An architecture's settings with other defaults. */
const withDefaults = ({ settings }: Architecture, defaults: Config): SettingsForm => ({
  ...settings,
  defaults: { ...settings.defaults, ...defaults },
});

const hasWindow = (settings: Settings): boolean => settings.optionalNumber('sliding_window') !== undefined;

const qwen2: Architecture = {
  ...llama,
  settings: withDefaults(llama, { use_sliding_window: false, sliding_window: 4_096, max_window_layers: 28 }),
  slides: (settings, layer) =>
    settings.optionalFlag('use_sliding_window') === true &&
    hasWindow(settings) &&
    layer >= (settings.optionalNumber('max_window_layers') ?? 0),
};

const headNorms = { query: 'self_attn.q_norm', key: 'self_attn.k_norm', over: 'head' } as const;

const gemma2: Architecture = {
  settings: {
    names: { norm_eps: 'rms_norm_eps', hidden_act: 'hidden_activation' },
    defaults: {
      hidden_act: 'gelu_pytorch_tanh',
      rope_theta: 10_000,
      norm_eps: 1e-6,
      num_attention_heads: 8,
      num_key_value_heads: 4,
      head_dim: 256,
      query_pre_attn_scalar: 256,
      sliding_window: 4_096,
      max_position_embeddings: 8_192,
      tie_word_embeddings: true,
      attn_logit_softcapping: 50,
      final_logit_softcapping: 30,
    },
  },
  weights: {
    ...llama.weights,
    attention: { ...llama.weights.attention, after: 'post_attention_layernorm' },
    perceptron: {
      ...llama.weights.perceptron,
      before: 'pre_feedforward_layernorm',
      after: 'post_feedforward_layernorm',
    },
  },
  norm: 'mean-square-plus-one',
  turns: 'wholly',
  scalesEmbedding: true,
  capsScores: true,
  slides: (_, layer) => layer % 2 === 0,
  only: { use_bidirectional_attention: false },
};

const gemma3: Architecture = {
  ...gemma2,
  settings: withDefaults(gemma2, {
    rope_theta: 1_000_000,
    rope_local_base_freq: 10_000,
    max_position_embeddings: 131_072,
    final_logit_softcapping: undefined,
    sliding_window_pattern: 6,
  }),
  weights: {
    ...gemma2.weights,
    roots: ['model.', 'language_model.model.', 'model.language_model.', ''],
    heads: ['lm_head', 'language_model.lm_head'],
    attention: { ...gemma2.weights.attention, norms: headNorms },
    beside: /(^|\.)(vision_tower|multi_modal_projector)\./,
  },
  capsScores: false,
  slides: (settings, layer) => (layer + 1) % settings.count('sliding_window_pattern') !== 0,
};

/** By `model_type`. */
export const architectures: Readonly<Record<string, Architecture>> = {
  llama,
  mistral: {
    ...llama,
    settings: withDefaults(llama, { num_key_value_heads: 8, sliding_window: 4_096 }),
    slides: hasWindow,
  },
  qwen2,
  qwen3: {
    ...qwen2,
    settings: withDefaults(qwen2, { head_dim: 128 }),
    weights: { ...llama.weights, attention: { ...llama.weights.attention, norms: headNorms } },
  },
  gemma2,
  gemma3,
  gemma3_text: gemma3,
  phi3: {
    ...llama,
    settings: withDefaults(llama, { norm_eps: 1e-5, original_max_position_embeddings: 4_096 }),
    weights: {
      ...llama.weights,
      attention: {
        ...llama.weights.attention,
        inputs: { joined: 'self_attn.qkv_proj', order: 'by-kind' },
      },
      perceptron: {
        before: 'post_attention_layernorm',
        joinedGate: true,
        up: 'mlp.gate_up_proj',
        down: 'mlp.down_proj',
      },
    },
    turns: 'partly',
    slides: hasWindow,
  },
  gpt2: {
    settings: {
      names: {
        hidden_size: 'n_embd',
        intermediate_size: 'n_inner',
        max_position_embeddings: 'n_positions',
        num_hidden_layers: 'n_layer',
        num_attention_heads: 'n_head',
        hidden_act: 'activation_function',
        norm_eps: 'layer_norm_epsilon',
      },
      defaults: { hidden_act: 'gelu_new', norm_eps: 1e-5, tie_word_embeddings: true },
    },
    weights: {
      roots: ['transformer.', ''],
      embedding: 'wte',
      positions: 'wpe',
      layers: 'h',
      norm: 'ln_f',
      heads: ['lm_head'],
      attention: {
        before: 'ln_1',
        inputs: { joined: 'attn.c_attn', order: 'by-kind' },
        output: 'attn.c_proj',
      },
      perceptron: { before: 'ln_2', up: 'mlp.c_fc', down: 'mlp.c_proj' },
      inputsFirst: true,
      beside: /\.attn\.(masked_)?bias$/,
    },
    norm: 'mean-and-variance',
    turns: 'not',
    only: { add_cross_attention: false },
  },
  gpt_neox: {
    settings: {
      names: {
        norm_eps: 'layer_norm_eps',
        rope_theta: 'rotary_emb_base',
        partial_rotary_factor: 'rotary_pct',
      },
      defaults: {
        hidden_act: 'gelu',
        norm_eps: 1e-5,
        rope_theta: 10_000,
        partial_rotary_factor: 0.25,
        use_parallel_residual: true,
      },
    },
    weights: {
      roots: ['gpt_neox.', ''],
      embedding: 'embed_in',
      layers: 'layers',
      norm: 'final_layer_norm',
      heads: ['lm_head', 'embed_out'],
      attention: {
        before: 'input_layernorm',
        inputs: { joined: 'attention.query_key_value', order: 'by-head' },
        output: 'attention.dense',
      },
      perceptron: {
        before: 'post_attention_layernorm',
        up: 'mlp.dense_h_to_4h',
        down: 'mlp.dense_4h_to_h',
      },
      beside: /\.attention\.((masked_)?bias|rotary_emb\.inv_freq)$/,
    },
    norm: 'mean-and-variance',
    turns: 'partly',
  },
  olmo2: {
    ...llama,
    settings: withDefaults(llama, { norm_eps: 1e-5 }),
    weights: {
      ...llama.weights,
      attention: {
        inputs: llama.weights.attention.inputs,
        output: llama.weights.attention.output,
        after: 'post_attention_layernorm',
        norms: { query: 'self_attn.q_norm', key: 'self_attn.k_norm', over: 'heads' },
      },
      perceptron: {
        gate: 'mlp.gate_proj',
        up: 'mlp.up_proj',
        down: 'mlp.down_proj',
        after: 'post_feedforward_layernorm',
      },
    },
  },
};
