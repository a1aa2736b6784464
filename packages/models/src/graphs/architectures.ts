/** The decoders that are known: one entry for each `model_type`, as small as what tells it from the others. */
import type { Architecture } from './architecture.ts';
import { gemma4Layer } from './gemma4-layers.ts';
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

const mistral: Architecture = {
  ...llama,
  settings: withDefaults(llama, { num_key_value_heads: 8, sliding_window: 4_096 }),
  slides: hasWindow,
};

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

/** Names in a model whose decoder may stand beside a vision tower. */
const seeing = {
  roots: ['model.', 'language_model.model.', 'model.language_model.', ''],
  heads: ['lm_head', 'language_model.lm_head'],
  beside: /(^|\.)(vision_tower|multi_modal_projector)\./,
} as const;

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
    ...seeing,
    attention: { ...gemma2.weights.attention, norms: headNorms },
  },
  capsScores: false,
  slides: (settings, layer) => (layer + 1) % settings.count('sliding_window_pattern') !== 0,
};

const gemma4: Architecture = {
  settings: withDefaults(gemma2, {
    max_position_embeddings: 131_072,
    final_logit_softcapping: undefined,
    sliding_window: 512,
    intermediate_size: 9_216,
    global_head_dim: 512,
    hidden_size_per_layer_input: 256,
    rope_parameters: {
      sliding_attention: { rope_type: 'default', rope_theta: 10_000 },
      full_attention: { rope_type: 'proportional', rope_theta: 1_000_000, partial_rotary_factor: 0.25 },
    },
  }),
  weights: {
    ...gemma3.weights,
    attention: { ...gemma3.weights.attention, normsValues: true },
    layerScalar: 'layer_scalar',
    beside: /(^|\.)((vision|audio)_tower|embed_(vision|audio))\./,
  },
  norm: 'mean-square',
  turns: 'wholly',
  scalesEmbedding: true,
  slides: (_, layer) => (layer + 1) % 6 !== 0,
  endsWithFull: true,
  ownOf: gemma4Layer,
  embedsPerLayer: true,
  // With `vision`, only the tokens of images attend to later ones.
  only: { enable_moe_block: false, use_bidirectional_attention: 'vision' },
};

const olmo2: Architecture = {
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
};

/** Despite its name, `no_rope_layers` has a 1 for each layer with RoPE. */
const hasRope = (settings: Settings, layer: number): boolean =>
  (settings.optionalIndices('no_rope_layers')?.[layer] ??
    (layer + 1) % settings.count('no_rope_layer_interval')) !== 0;

const granite: Architecture = {
  ...llama,
  settings: withDefaults(llama, {
    embedding_multiplier: 1,
    attention_multiplier: 1,
    residual_multiplier: 1,
    logits_scaling: 1,
  }),
  hasMultipliers: true,
};

const ministral3: Architecture = {
  ...mistral,
  settings: withDefaults(mistral, { head_dim: 128, norm_eps: 1e-5, sliding_window: undefined }),
  growsQueries: true,
};

const lfm2: Architecture = {
  settings: {
    defaults: {
      hidden_act: 'silu',
      rope_theta: 1_000_000,
      norm_eps: 1e-5,
      num_key_value_heads: 8,
      tie_word_embeddings: true,
      conv_L_cache: 3,
      block_auto_adjust_ff_dim: true,
      block_ffn_dim_multiplier: 1,
      block_multiple_of: 256,
    },
  },
  weights: {
    ...llama.weights,
    norm: 'embedding_norm',
    attention: {
      before: 'operator_norm',
      inputs: llama.weights.attention.inputs,
      output: 'self_attn.out_proj',
      norms: { query: 'self_attn.q_layernorm', key: 'self_attn.k_layernorm', over: 'head' },
    },
    convolution: { input: 'conv.in_proj', kernel: 'conv.conv', output: 'conv.out_proj' },
    perceptron: {
      before: 'ffn_norm',
      gate: 'feed_forward.w1',
      up: 'feed_forward.w3',
      down: 'feed_forward.w2',
    },
  },
  norm: 'mean-square',
  turns: 'wholly',
  innerWidth(settings) {
    const given = settings.optionalNumber('block_ff_dim') ?? settings.count('intermediate_size');
    if (!settings.optionalFlag('block_auto_adjust_ff_dim')) return given;
    const [gated, factor] = [
      Math.trunc((2 * given) / 3),
      settings.optionalNumber('block_ffn_dim_multiplier'),
    ];
    if (factor === undefined) return gated;
    const unit = settings.count('block_multiple_of');
    return unit * Math.ceil(Math.trunc(factor * gated) / unit);
  },
};

const qwen35: Architecture = {
  settings: withDefaults(llama, {
    head_dim: 256,
    num_key_value_heads: 4,
    partial_rotary_factor: 0.25,
    full_attention_interval: 4,
    linear_conv_kernel_dim: 4,
    linear_key_head_dim: 128,
    linear_value_head_dim: 128,
    linear_num_key_heads: 16,
    linear_num_value_heads: 32,
  }),
  weights: {
    ...llama.weights,
    roots: ['model.', 'model.language_model.', ''],
    attention: { ...llama.weights.attention, norms: headNorms, gated: true },
    linearAttention: 'linear_attn.',
    beside: /^(mtp|model\.visual)\./,
  },
  norm: 'mean-square-plus-one',
  turns: 'partly',
};

/** By `model_type`. */
export const architectures: Readonly<Record<string, Architecture>> = {
  llama,
  mistral,
  qwen2,
  qwen3: {
    ...qwen2,
    settings: withDefaults(qwen2, { head_dim: 128 }),
    weights: { ...llama.weights, attention: { ...llama.weights.attention, norms: headNorms } },
  },
  gemma2,
  gemma3,
  gemma3_text: gemma3,
  gemma4,
  gemma4_text: gemma4,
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
  olmo2,
  olmo3: {
    ...olmo2,
    settings: withDefaults(olmo2, { rope_theta: 500_000, sliding_window: 4_096 }),
    slides: (_, layer) => (layer + 1) % 4 !== 0,
    stretchesFullOnly: true,
  },
  smollm3: {
    ...llama,
    settings: withDefaults(llama, {
      rope_theta: 2_000_000,
      num_key_value_heads: 4,
      no_rope_layer_interval: 4,
      tie_word_embeddings: true,
    }),
    turnsIn: hasRope,
    slides: (settings, layer) =>
      settings.optionalFlag('use_sliding_window') === true &&
      hasWindow(settings) &&
      !hasRope(settings, layer),
  },
  granite,
  // Granite 4, as far as it has neither experts nor Mamba layers.
  granitemoehybrid: {
    ...granite,
    settings: {
      names: { ...granite.settings.names, intermediate_size: 'shared_intermediate_size' },
      defaults: { ...granite.settings.defaults, intermediate_size: 1_024, num_local_experts: 8 },
    },
    weights: {
      ...llama.weights,
      perceptron: {
        before: 'post_attention_layernorm',
        joinedGate: true,
        up: 'shared_mlp.input_linear',
        down: 'shared_mlp.output_linear',
      },
    },
    turnsIn: (settings) => settings.optionalText('position_embedding_type') === 'rope',
    slides: () => false,
    only: { num_local_experts: 0 },
  },
  ministral: mistral,
  ministral3,
  // Ministral 3 with its vision tower.
  mistral3: { ...ministral3, weights: { ...llama.weights, ...seeing }, only: { model_type: 'ministral3' } },
  lfm2,
  qwen3_5: qwen35,
  qwen3_5_text: qwen35,
  apertus: {
    ...llama,
    settings: withDefaults(llama, {
      hidden_act: 'xielu',
      norm_eps: 1e-5,
      rope_theta: 12_000_000,
      rope_parameters: {
        rope_type: 'llama3',
        rope_theta: 12_000_000,
        factor: 8,
        original_max_position_embeddings: 8_192,
        low_freq_factor: 1,
        high_freq_factor: 4,
      },
    }),
    weights: {
      ...llama.weights,
      attention: { ...llama.weights.attention, before: 'attention_layernorm', norms: headNorms },
      perceptron: { before: 'feedforward_layernorm', up: 'mlp.up_proj', down: 'mlp.down_proj' },
    },
  },
};
