/** The architectures that are known in GGUF files: the names of their weights, what was done to these, their config. */

import type { Config } from '../../graphs/settings.ts';
import {
  type GgufModel,
  gemma2Config,
  gemma3Config,
  gemma4Config,
  gpt2Config,
  gptNeoxConfig,
  graniteConfig,
  lfm2Config,
  llamaConfig,
  ministral3Config,
  olmo2Config,
  phi3Config,
  qwen2Config,
  qwen3Config,
  qwen35Config,
  smollm3Config,
} from './configs.ts';
import {
  decayRates,
  halvesOfHeads,
  headsTogether,
  kernels,
  lessOne,
  type Restore,
  transposed,
  valueHeads,
} from './restore.ts';

/** The names of `transformers` by those of llama.cpp, without `.weight` and `.bias`. */
type Names = Readonly<Record<string, string>>;

export interface Architecture {
  readonly names: Names;
  /** What stands before a layer's number. */
  readonly layers: string;
  readonly layerNames: Names;
  /** Whole names within a layer, where the two do not end alike. */
  readonly oddNames?: Names;
  /** What to do to the weights of these names of llama.cpp. */
  readonly restores?: Readonly<Record<string, Restore>>;
  config(model: GgufModel): Config;
}

const decoderNames = { token_embd: 'model.embed_tokens', output_norm: 'model.norm', output: 'lm_head' };

const blockNames = {
  attn_q: 'self_attn.q_proj',
  attn_k: 'self_attn.k_proj',
  attn_v: 'self_attn.v_proj',
  attn_output: 'self_attn.o_proj',
  ffn_gate: 'mlp.gate_proj',
  ffn_up: 'mlp.up_proj',
  ffn_down: 'mlp.down_proj',
};

const normsBefore = { attn_norm: 'input_layernorm', ffn_norm: 'post_attention_layernorm' };
const normsAfter = {
  post_attention_norm: 'post_attention_layernorm',
  post_ffw_norm: 'post_feedforward_layernorm',
};
const normsOfHeads = { attn_q_norm: 'self_attn.q_norm', attn_k_norm: 'self_attn.k_norm' };

const llama: Architecture = {
  names: decoderNames,
  layers: 'model.layers',
  layerNames: { ...blockNames, ...normsBefore },
  restores: {
    attn_q: halvesOfHeads('heads'),
    attn_k: halvesOfHeads('keyHeads'),
  },
  config: llamaConfig,
};

const qwen2: Architecture = {
  names: decoderNames,
  layers: 'model.layers',
  layerNames: { ...blockNames, ...normsBefore },
  config: qwen2Config,
};

const gemma2: Architecture = {
  names: decoderNames,
  layers: 'model.layers',
  layerNames: {
    ...blockNames,
    ...normsAfter,
    attn_norm: 'input_layernorm',
    ffn_norm: 'pre_feedforward_layernorm',
  },
  restores: {
    output_norm: lessOne,
    attn_norm: lessOne,
    post_attention_norm: lessOne,
    ffn_norm: lessOne,
    post_ffw_norm: lessOne,
  },
  config: gemma2Config,
};

const gemma4: Architecture = {
  names: {
    ...decoderNames,
    per_layer_token_embd: 'model.embed_tokens_per_layer',
    per_layer_model_proj: 'model.per_layer_model_projection',
    per_layer_proj_norm: 'model.per_layer_projection_norm',
  },
  layers: 'model.layers',
  layerNames: {
    ...gemma2.layerNames,
    ...normsOfHeads,
    inp_gate: 'per_layer_input_gate',
    proj: 'per_layer_projection',
    post_norm: 'post_per_layer_input_norm',
  },
  oddNames: { 'layer_output_scale.weight': 'layer_scalar' },
  config: gemma4Config,
};

const qwen35: Architecture = {
  names: decoderNames,
  layers: 'model.layers',
  layerNames: {
    ...blockNames,
    ...normsOfHeads,
    attn_norm: 'input_layernorm',
    post_attention_norm: 'post_attention_layernorm',
    attn_qkv: 'linear_attn.in_proj_qkv',
    attn_gate: 'linear_attn.in_proj_z',
    ssm_alpha: 'linear_attn.in_proj_a',
    ssm_beta: 'linear_attn.in_proj_b',
    ssm_conv1d: 'linear_attn.conv1d',
    ssm_norm: 'linear_attn.norm',
    ssm_out: 'linear_attn.out_proj',
  },
  oddNames: { ssm_a: 'linear_attn.A_log', 'ssm_dt.bias': 'linear_attn.dt_bias' },
  restores: {
    output_norm: lessOne,
    attn_norm: lessOne,
    post_attention_norm: lessOne,
    attn_q_norm: lessOne,
    attn_k_norm: lessOne,
    attn_qkv: valueHeads('channel'),
    attn_gate: valueHeads('channel'),
    ssm_alpha: valueHeads('head'),
    ssm_beta: valueHeads('head'),
    ssm_conv1d: { ...valueHeads('channel'), shape: kernels.shape },
    ssm_out: valueHeads('channel', 'columns'),
    ssm_a: decayRates,
    'ssm_dt.bias': valueHeads('head'),
  },
  config: qwen35Config,
};

/** By `general.architecture`. */
export const architectures: Readonly<Record<string, Architecture>> = {
  llama,
  qwen2,
  qwen3: { ...qwen2, layerNames: { ...qwen2.layerNames, ...normsOfHeads }, config: qwen3Config },
  qwen35,
  olmo2: { ...qwen2, layerNames: { ...blockNames, ...normsAfter, ...normsOfHeads }, config: olmo2Config },
  gemma2,
  gemma3: {
    ...gemma2,
    layerNames: { ...gemma2.layerNames, ...normsOfHeads },
    restores: { ...gemma2.restores, attn_q_norm: lessOne, attn_k_norm: lessOne },
    config: gemma3Config,
  },
  gemma4,
  mistral3: { ...llama, config: ministral3Config },
  phi3: {
    ...qwen2,
    layerNames: {
      ...normsBefore,
      attn_qkv: 'self_attn.qkv_proj',
      attn_output: 'self_attn.o_proj',
      ffn_up: 'mlp.gate_up_proj',
      ffn_down: 'mlp.down_proj',
    },
    config: phi3Config,
  },
  gpt2: {
    names: {
      token_embd: 'transformer.wte',
      position_embd: 'transformer.wpe',
      output_norm: 'transformer.ln_f',
      output: 'lm_head',
    },
    layers: 'transformer.h',
    layerNames: {
      attn_norm: 'ln_1',
      attn_qkv: 'attn.c_attn',
      attn_output: 'attn.c_proj',
      ffn_norm: 'ln_2',
      ffn_up: 'mlp.c_fc',
      ffn_down: 'mlp.c_proj',
    },
    restores: { attn_qkv: transposed, attn_output: transposed, ffn_up: transposed, ffn_down: transposed },
    config: gpt2Config,
  },
  gptneox: {
    names: {
      token_embd: 'gpt_neox.embed_in',
      output_norm: 'gpt_neox.final_layer_norm',
      output: 'embed_out',
    },
    layers: 'gpt_neox.layers',
    layerNames: {
      ...normsBefore,
      attn_qkv: 'attention.query_key_value',
      attn_output: 'attention.dense',
      ffn_up: 'mlp.dense_h_to_4h',
      ffn_down: 'mlp.dense_4h_to_h',
    },
    restores: { attn_qkv: headsTogether },
    config: gptNeoxConfig,
  },
  smollm3: { ...llama, config: smollm3Config },
  granite: { ...llama, config: graniteConfig },
  lfm2: {
    names: { token_embd: 'model.embed_tokens', token_embd_norm: 'model.embedding_norm', output: 'lm_head' },
    layers: 'model.layers',
    layerNames: {
      ...blockNames,
      attn_norm: 'operator_norm',
      attn_q_norm: 'self_attn.q_layernorm',
      attn_k_norm: 'self_attn.k_layernorm',
      attn_output: 'self_attn.out_proj',
      'shortconv.in_proj': 'conv.in_proj',
      'shortconv.conv': 'conv.conv',
      'shortconv.out_proj': 'conv.out_proj',
      ffn_norm: 'ffn_norm',
      ffn_gate: 'feed_forward.w1',
      ffn_up: 'feed_forward.w3',
      ffn_down: 'feed_forward.w2',
    },
    restores: { 'shortconv.conv': kernels },
    config: lfm2Config,
  },
};
