/** What a GGUF file says about its model, by the keys of `transformers` in a config.json. */
import type { CheckpointTensor } from '../../checkpoint.ts';
import { CheckpointError } from '../../errors.ts';
import type { Config } from '../../graphs/settings.ts';
import { damagedError } from '../storage/file-bytes.ts';
import { llama3Scaling } from './llama3-scaling.ts';
import type { Metadata } from './metadata.ts';
import type { Gguf } from './read-gguf.ts';

/** A file's values under the name of its architecture. */
export interface GgufModel extends Metadata {
  readonly gguf: Gguf;
}

export const modelOf = (gguf: Gguf): GgufModel => ({
  ...gguf.metadata.under(`${gguf.metadata.text('general.architecture')}.`),
  gguf,
});

/** What every config has. */
function readCommon({ gguf: { metadata, tensors } }: GgufModel): Config {
  const embedding = tensors.get('token_embd.weight');
  if (!embedding) throw damagedError(metadata.path, 'the tensor token_embd.weight is missing');
  return {
    vocab_size: embedding.shape[0],
    tie_word_embeddings: !tensors.has('output.weight'),
    bos_token_id: metadata.optionalNumber('tokenizer.ggml.bos_token_id') ?? null,
    eos_token_id: metadata.optionalNumber('tokenizer.ggml.eos_token_id') ?? null,
  };
}

function readDecoder(model: GgufModel, scaling: Config | undefined | false = readScaling(model)): Config {
  const heads = model.number('attention.head_count');
  return {
    ...readCommon(model),
    hidden_size: model.number('embedding_length'),
    intermediate_size:
      model.optionalByLayer('feed_forward_length')?.[0] ?? model.number('feed_forward_length'),
    num_hidden_layers: model.number('block_count'),
    num_attention_heads: heads,
    num_key_value_heads:
      model.optionalByLayer('attention.head_count_kv')?.find((count) => count > 0) ?? heads,
    head_dim: model.optionalNumber('attention.key_length') ?? model.number('embedding_length') / heads,
    max_position_embeddings: model.number('context_length'),
    rms_norm_eps: model.number('attention.layer_norm_rms_epsilon'),
    rope_theta: model.optionalNumber('rope.freq_base') ?? 10_000,
    ...(scaling && { rope_scaling: scaling }),
  };
}

/** How positions are stretched to longer texts. */
function readScaling(model: GgufModel): Config | undefined {
  const { metadata, tensors } = model.gguf;
  const type = model.optionalText('rope.scaling.type') ?? 'none';
  const factor = model.optionalNumber('rope.scaling.factor');
  const factors = tensors.get('rope_freqs.weight');
  if (factors) return llama3Scaling(metadata.path, factors.read(), model.number('rope.freq_base'));
  if (tensors.has('rope_factors_long.weight'))
    return {
      rope_type: 'longrope',
      long_factor: listOf(tensors.get('rope_factors_long.weight')),
      short_factor: listOf(tensors.get('rope_factors_short.weight')),
    };
  if (type === 'none' || factor === undefined) return undefined;
  if (type === 'linear') return { rope_type: 'linear', factor };
  if (type === 'yarn')
    return withoutAbsent({
      rope_type: 'yarn',
      factor,
      original_max_position_embeddings: model.optionalNumber('rope.scaling.original_context_length'),
      attention_factor: model.optionalNumber('rope.scaling.yarn_attn_factor'),
      beta_fast: model.optionalNumber('rope.scaling.yarn_beta_fast'),
      beta_slow: model.optionalNumber('rope.scaling.yarn_beta_slow'),
    });
  throw new CheckpointError(
    `${metadata.path}: RoPE scaling ${type} is not supported (supported: ` +
      "linear, yarn). Use the model's Hugging Face folder, or another model.",
    {
      code: 'unknown-architecture',
      path: metadata.path,
      type,
    },
  );
}

const withoutAbsent = (config: Config): Config =>
  Object.fromEntries(Object.entries(config).filter(([, value]) => value !== undefined));

const listOf = (tensor: CheckpointTensor | undefined): readonly number[] => [...(tensor?.read() ?? [])];

const hasBias = ({ gguf: { tensors } }: GgufModel, part: string): boolean =>
  tensors.has(`blk.0.${part}.bias`);

export const llamaConfig = (model: GgufModel): Config => ({
  model_type: 'llama',
  architectures: ['LlamaForCausalLM'],
  ...readDecoder(model),
  hidden_act: 'silu',
  attention_bias: hasBias(model, 'attn_q'),
  mlp_bias: hasBias(model, 'ffn_up'),
});

const unsupported = ({ path }: GgufModel, what: string): CheckpointError =>
  new CheckpointError(`${path}: ${what} is not supported. Choose another model.`, {
    code: 'unknown-architecture',
    path,
  });

/** Unless the file lists them, every fourth layer has no RoPE. */
export function smollm3Config(model: GgufModel): Config {
  const turns = model.optionalFlags('attention.rope_pattern');
  return {
    ...llamaConfig(model),
    model_type: 'smollm3',
    architectures: ['SmolLM3ForCausalLM'],
    ...(turns && { no_rope_layers: turns.map(Number) }),
    // The default of `transformers` is a token that a smaller vocabulary lacks.
    pad_token_id: null,
  };
}

/** Granite 4 without Mamba layers is stored like Granite 3. */
export function graniteConfig(model: GgufModel): Config {
  if (model.optionalFlag('rope.scaling.finetuned') === false)
    throw unsupported(model, 'Granite without RoPE');
  const config = llamaConfig(model);
  return {
    ...config,
    model_type: 'granite',
    architectures: ['GraniteForCausalLM'],
    embedding_multiplier: model.optionalNumber('embedding_scale') || 1,
    residual_multiplier: model.optionalNumber('residual_scale') || 1,
    attention_multiplier: model.optionalNumber('attention.scale') || (config.head_dim as number) ** -0.5,
    logits_scaling: model.number('logit_scale'),
  };
}

/** A layer without heads of keys is a convolution. */
export function lfm2Config(model: GgufModel): Config {
  if (model.optionalNumber('attention.sliding_window'))
    throw unsupported(model, 'LFM2 with a sliding window');
  const { rms_norm_eps: epsilon, ...config } = readDecoder(model);
  const counts = model.optionalByLayer('attention.head_count_kv') ?? [];
  return {
    model_type: 'lfm2',
    architectures: ['Lfm2ForCausalLM'],
    ...config,
    norm_eps: epsilon,
    conv_L_cache: model.number('shortconv.l_cache'),
    block_auto_adjust_ff_dim: false,
    ...(counts.length > 1 && { layer_types: counts.map((count) => (count > 0 ? 'full_attention' : 'conv')) }),
  };
}

export const qwen2Config = (model: GgufModel): Config => ({
  model_type: 'qwen2',
  architectures: ['Qwen2ForCausalLM'],
  ...readDecoder(model),
  hidden_act: 'silu',
  use_sliding_window: false,
});

export const qwen3Config = (model: GgufModel): Config => ({
  model_type: 'qwen3',
  architectures: ['Qwen3ForCausalLM'],
  ...readDecoder(model),
  hidden_act: 'silu',
  attention_bias: hasBias(model, 'attn_q'),
  use_sliding_window: false,
});

/** llama.cpp has one width for the keys and the values of linear attention. */
export function qwen35Config(model: GgufModel): Config {
  const config = readDecoder(model);
  return {
    model_type: 'qwen3_5_text',
    architectures: ['Qwen3_5ForCausalLM'],
    ...config,
    hidden_act: 'silu',
    partial_rotary_factor: model.number('rope.dimension_count') / (config.head_dim as number),
    full_attention_interval: model.optionalNumber('full_attention_interval') ?? 4,
    linear_conv_kernel_dim: model.number('ssm.conv_kernel'),
    linear_key_head_dim: model.number('ssm.state_size'),
    linear_value_head_dim: model.number('ssm.state_size'),
    linear_num_key_heads: model.number('ssm.group_count'),
    linear_num_value_heads: model.number('ssm.time_step_rank'),
  };
}

/** llama.cpp takes YaRN's `mscale` to be 1. */
export function ministral3Config(model: GgufModel): Config {
  const { rope_theta: theta, rope_scaling: scaling, ...config } = readDecoder(model);
  return {
    model_type: 'ministral3',
    architectures: ['Ministral3ForCausalLM'],
    ...config,
    hidden_act: 'silu',
    rope_parameters: {
      rope_type: 'default',
      rope_theta: theta,
      ...(scaling as Config | undefined),
      original_max_position_embeddings: model.number('rope.scaling.original_context_length'),
      llama_4_scaling_beta: model.number('attention.temperature_scale'),
      mscale: 1,
      mscale_all_dim: model.number('rope.scaling.yarn_log_multiplier'),
    },
  };
}

/** Olmo 3 is an Olmo 2 whose layers look back through a window, all but every fourth. */
export function olmo2Config(model: GgufModel): Config {
  const window = model.optionalNumber('attention.sliding_window');
  const config = { ...readDecoder(model), hidden_act: 'silu', attention_bias: false };
  if (!window) return { model_type: 'olmo2', architectures: ['Olmo2ForCausalLM'], ...config };
  const { rope_theta: theta, rope_scaling: scaling = {}, ...others }: Config = config;
  const slides = model.optionalFlags('attention.sliding_window_pattern');
  return {
    model_type: 'olmo3',
    architectures: ['Olmo3ForCausalLM'],
    ...others,
    sliding_window: window,
    ...(slides && { layer_types: slides.map((is) => (is ? 'sliding_attention' : 'full_attention')) }),
    rope_parameters: {
      full_attention: { rope_type: 'default', rope_theta: theta, ...(scaling as Config) },
      sliding_attention: {
        rope_type: 'default',
        rope_theta: model.optionalNumber('rope.freq_base_swa') ?? theta,
      },
    },
  };
}

export function phi3Config(model: GgufModel): Config {
  const config = readDecoder(model);
  const headWidth = config.head_dim as number;
  return {
    model_type: 'phi3',
    architectures: ['Phi3ForCausalLM'],
    ...config,
    hidden_act: 'silu',
    original_max_position_embeddings:
      model.optionalNumber('rope.scaling.original_context_length') ?? config.max_position_embeddings,
    partial_rotary_factor: (model.optionalNumber('rope.dimension_count') ?? headWidth) / headWidth,
    sliding_window: model.optionalNumber('attention.sliding_window') || null,
  };
}

/**
 * Attention divides by the root of a number that the file does not say: a head's width, but in the models of 27 billion
 * parameters, which llama.cpp knows by their layers, too.
 */
function queryScalar(
  { hidden_size: width, num_attention_heads: heads, ...config }: Config,
  largest: number,
): unknown {
  return config.num_hidden_layers === largest ? (width as number) / (heads as number) : config.head_dim;
}

export function gemma2Config(model: GgufModel): Config {
  const config = readDecoder(model);
  return {
    model_type: 'gemma2',
    architectures: ['Gemma2ForCausalLM'],
    ...config,
    hidden_activation: 'gelu_pytorch_tanh',
    query_pre_attn_scalar: queryScalar(config, 46),
    attn_logit_softcapping: model.optionalNumber('attn_logit_softcapping') ?? 50,
    final_logit_softcapping: model.optionalNumber('final_logit_softcapping') ?? 30,
    sliding_window: model.optionalNumber('attention.sliding_window') ?? 4_096,
  };
}

export function gemma3Config(model: GgufModel): Config {
  const config = readDecoder(model);
  const window = model.optionalNumber('attention.sliding_window');
  return {
    model_type: 'gemma3_text',
    architectures: ['Gemma3ForCausalLM'],
    ...config,
    rope_theta: model.optionalNumber('rope.freq_base') ?? 1_000_000,
    rope_local_base_freq: model.optionalNumber('rope.freq_base_swa') ?? 10_000,
    hidden_activation: 'gelu_pytorch_tanh',
    query_pre_attn_scalar: queryScalar(config, 62),
    final_logit_softcapping: model.optionalNumber('final_logit_softcapping') ?? null,
    sliding_window: window ?? config.max_position_embeddings,
    sliding_window_pattern: window === undefined ? 1 : 6,
  };
}

/** In `rope_freqs` of Gemma 4, the divisor of a frequency that is 0. */
export const stillDivisor = 1e30;

export function gemma4Config(model: GgufModel): Config {
  const { rope_theta: theta, ...config } = readDecoder(model, false);
  const slides = model.optionalFlags('attention.sliding_window_pattern') ?? [];
  const full = slides.indexOf(false);
  const divisors = listOf(model.gguf.tensors.get('rope_freqs.weight'));
  const share = divisors.filter((divisor) => divisor === 1).length / divisors.length;
  if (full < 0 || !share || divisors.some((divisor) => divisor !== 1 && divisor < stillDivisor))
    throw unsupported(model, 'Gemma 4 with these layer types or RoPE frequencies');
  return {
    model_type: 'gemma4_text',
    architectures: ['Gemma4ForCausalLM'],
    ...config,
    hidden_activation: 'gelu_pytorch_tanh',
    head_dim: model.number('attention.key_length_swa'),
    global_head_dim: config.head_dim,
    num_global_key_value_heads: model.optionalByLayer('attention.head_count_kv')?.[full] ?? null,
    attention_k_eq_v: !model.gguf.tensors.has(`blk.${full}.attn_v.weight`),
    num_kv_shared_layers: model.optionalNumber('attention.shared_kv_layers') ?? 0,
    use_double_wide_mlp: new Set(model.optionalByLayer('feed_forward_length')).size > 1,
    hidden_size_per_layer_input: model.number('embedding_length_per_layer_input'),
    vocab_size_per_layer_input: config.vocab_size,
    final_logit_softcapping: model.optionalNumber('final_logit_softcapping') || null,
    sliding_window: model.number('attention.sliding_window'),
    layer_types: slides.map((is) => (is ? 'sliding_attention' : 'full_attention')),
    rope_parameters: {
      full_attention: { rope_type: 'proportional', rope_theta: theta, partial_rotary_factor: share },
      sliding_attention: {
        rope_type: 'default',
        rope_theta: model.optionalNumber('rope.freq_base_swa') ?? 10_000,
      },
    },
  };
}

export const gpt2Config = (model: GgufModel): Config => ({
  model_type: 'gpt2',
  architectures: ['GPT2LMHeadModel'],
  ...readCommon(model),
  n_embd: model.number('embedding_length'),
  n_inner: model.number('feed_forward_length'),
  n_layer: model.number('block_count'),
  n_head: model.number('attention.head_count'),
  n_positions: model.number('context_length'),
  layer_norm_epsilon: model.number('attention.layer_norm_epsilon'),
  activation_function: 'gelu_new',
});

export function gptNeoxConfig(model: GgufModel): Config {
  const width = model.number('embedding_length');
  const heads = model.number('attention.head_count');
  return {
    model_type: 'gpt_neox',
    architectures: ['GPTNeoXForCausalLM'],
    ...readCommon(model),
    hidden_size: width,
    intermediate_size: model.number('feed_forward_length'),
    num_hidden_layers: model.number('block_count'),
    num_attention_heads: heads,
    max_position_embeddings: model.number('context_length'),
    layer_norm_eps: model.number('attention.layer_norm_epsilon'),
    rotary_pct: model.number('rope.dimension_count') / (width / heads),
    rotary_emb_base: model.optionalNumber('rope.freq_base') ?? 10_000,
    use_parallel_residual: model.optionalFlag('use_parallel_residual') ?? true,
    hidden_act: 'gelu',
  };
}
