/** What a GGUF file says of each architecture, by llama.cpp's keys: the counterpart of `files/gguf/configs.ts`. */
import type { Checkpoint, CheckpointTensor } from '../../checkpoint.ts';
import type { Decoder } from '../../graphs/decoder.ts';
import { parametersOf } from '../../graphs/rotary.ts';
import type { Settings } from '../../graphs/settings.ts';
import { unfit } from './tensors.ts';
import { Decimal, type GgufValue } from './write-gguf.ts';

export type Values = Readonly<Record<string, GgufValue | undefined>>;

interface Form {
  /** By `general.architecture`. */
  readonly name: string;
  values(decoder: Decoder, settings: Settings): Values;
  /** The weights as the architecture of that name has them, where that is another one. */
  tensors?(given: Checkpoint['tensors']): Checkpoint['tensors'];
}

const optional = (value: number | undefined): Decimal | undefined =>
  value === undefined ? undefined : new Decimal(value);

const sizes = (decoder: Decoder, settings: Settings): Values => ({
  context_length: settings.count('max_position_embeddings'),
  embedding_length: decoder.width,
  feed_forward_length: decoder.innerWidth,
  block_count: decoder.layers.length,
  'attention.head_count': decoder.heads,
});

const rotaryOf = (settings: Settings): Settings =>
  settings.part('rope_parameters')?.part('full_attention') ?? settings.part('rope_parameters') ?? settings;

const thetaOf = (settings: Settings): number =>
  rotaryOf(settings).optionalNumber('rope_theta') ?? settings.number('rope_theta');

/** Positions that are stretched; what a file cannot say is found when it is read again. */
function scalingOf(settings: Settings): Values {
  const scaling = parametersOf(settings, 'full_attention');
  const type = scaling?.optionalText('rope_type') ?? scaling?.optionalText('type');
  if (type !== 'linear' && type !== 'yarn') return {};
  return {
    'rope.scaling.type': type,
    'rope.scaling.factor': optional(scaling?.optionalNumber('factor')),
    'rope.scaling.original_context_length': scaling?.optionalNumber('original_max_position_embeddings'),
    'rope.scaling.yarn_attn_factor': optional(scaling?.optionalNumber('attention_factor')),
    'rope.scaling.yarn_beta_fast': optional(scaling?.optionalNumber('beta_fast')),
    'rope.scaling.yarn_beta_slow': optional(scaling?.optionalNumber('beta_slow')),
  };
}

const common = (decoder: Decoder, settings: Settings): Values => ({
  ...sizes(decoder, settings),
  'attention.head_count_kv': decoder.keyHeads,
  'attention.key_length': decoder.headWidth,
  'attention.value_length': decoder.headWidth,
  'attention.layer_norm_rms_epsilon': new Decimal(decoder.epsilon),
  'rope.dimension_count': 2 * (decoder.layers.find(({ rotary }) => rotary)?.rotary?.frequencies.length ?? 0),
  'rope.freq_base': new Decimal(thetaOf(settings)),
  ...scalingOf(settings),
});

const phi3 = (decoder: Decoder, settings: Settings): Values => ({
  ...common(decoder, settings),
  'attention.sliding_window': settings.optionalNumber('sliding_window') ?? 0,
  'rope.scaling.original_context_length':
    settings.optionalNumber('original_max_position_embeddings') ??
    settings.part('rope_parameters')?.optionalNumber('original_max_position_embeddings'),
  'rope.scaling.attn_factor': new Decimal(decoder.layers[0]?.rotary?.magnitude ?? 1),
});

const withWindow = (decoder: Decoder, settings: Settings): Values => ({
  ...common(decoder, settings),
  'attention.sliding_window': settings.optionalNumber('sliding_window'),
  attn_logit_softcapping: optional(decoder.scoreMax),
  final_logit_softcapping: optional(decoder.logitMax),
});

const gemma3 = (decoder: Decoder, settings: Settings): Values => ({
  ...withWindow(decoder, settings),
  'rope.freq_base_swa': optional(
    parametersOf(settings, 'sliding_attention')?.optionalNumber('rope_theta') ??
      settings.optionalNumber('rope_local_base_freq'),
  ),
});

function gemma4(decoder: Decoder, settings: Settings): Values {
  const { layers, headWidth } = decoder;
  const own = layers.filter(({ keysFrom }) => keysFrom === undefined).length;
  // llama.cpp takes shared keys from the last two layers that have their own.
  if (layers.slice(own).some(({ keysFrom, window }) => keysFrom !== own - (window ? 2 : 1)))
    throw unfit('this order of layers with shared keys and values');
  const fullWidth = layers.at(-1)?.sizes?.headWidth;
  const byLayer = (size: 'innerWidth' | 'keyHeads'): GgufValue => {
    const all = layers.map(({ sizes = decoder }) => sizes[size]);
    return new Set(all).size === 1 ? (all[0] as number) : all;
  };
  return {
    ...gemma3(decoder, settings),
    feed_forward_length: byLayer('innerWidth'),
    embedding_length_per_layer_input: decoder.layerEmbeddingWidth ?? 0,
    // Without it, llama.cpp caps the logits at 30.
    final_logit_softcapping: new Decimal(decoder.logitMax ?? 0),
    'attention.head_count_kv': byLayer('keyHeads'),
    'attention.key_length': fullWidth,
    'attention.value_length': fullWidth,
    'attention.key_length_swa': headWidth,
    'attention.value_length_swa': headWidth,
    'attention.shared_kv_layers': layers.length - own,
    'attention.sliding_window_pattern': layers.map(({ window }) => window !== undefined),
    'rope.dimension_count': fullWidth,
    'rope.dimension_count_swa': headWidth,
  };
}

function qwen35(decoder: Decoder, settings: Settings): Values {
  const { linear, taps } = decoder.layers.find((layer) => layer.linear) ?? {};
  const values = common(decoder, settings);
  const pairs = Number(values['rope.dimension_count']) / 2;
  return {
    ...values,
    // The frequencies take turns among the three axes of an image. In a text, all three have the token's position.
    'rope.dimension_sections': [...[0, 1, 2].map((axis) => Math.ceil((pairs - axis) / 3)), 0],
    full_attention_interval: decoder.layers.findIndex((layer) => !layer.linear) + 1,
    'ssm.conv_kernel': taps,
    'ssm.state_size': linear?.keyWidth,
    'ssm.group_count': linear?.keyHeads,
    'ssm.time_step_rank': linear?.heads,
    'ssm.inner_size': linear && linear.heads * linear.valueWidth,
  };
}

function ministral3(decoder: Decoder, settings: Settings): Values {
  const values = common(decoder, settings);
  const beta = optional(decoder.queryGrowth?.beta);
  // Ollama computes no other magnitudes of YaRN than these two.
  const mscale = new Decimal(
    parametersOf(settings, 'full_attention')?.optionalNumber('mscale_all_dim') ? 1 : 0,
  );
  return {
    ...values,
    'attention.temperature_scale': beta,
    'rope.scaling.original_context_length': decoder.queryGrowth?.period,
    'rope.scaling.yarn_log_multiplier': mscale,
    // llama.cpp does not read it.
    'rope.scaling.yarn_attn_factor': undefined,
    // The same settings by Ollama's keys.
    'rope.scaling_beta': beta,
    'rope.scaling.mscale': mscale,
    'rope.scaling.mscale_all_dim': mscale,
    'rope.scaling.beta_fast': values['rope.scaling.yarn_beta_fast'],
    'rope.scaling.beta_slow': values['rope.scaling.yarn_beta_slow'],
  };
}

const granite = (decoder: Decoder, settings: Settings): Values => ({
  ...common(decoder, settings),
  embedding_scale: new Decimal(settings.number('embedding_multiplier')),
  residual_scale: new Decimal(settings.number('residual_multiplier')),
  'attention.scale': new Decimal(settings.number('attention_multiplier')),
  logit_scale: new Decimal(settings.number('logits_scaling')),
});

/** Granite 4 has one matrix for the gate and the way up, and Granite 3 has two. */
const asGranite3 = (given: Checkpoint['tensors']): Checkpoint['tensors'] =>
  new Map(
    [...given].flatMap(([name, tensor]): [string, CheckpointTensor][] => {
      const joined = 'shared_mlp.input_linear';
      if (!name.includes(joined))
        return [[name.replace('shared_mlp.output_linear', 'mlp.down_proj'), tensor]];
      const [rows = 0, columns = 0] = tensor.shape;
      const size = (rows / 2) * columns;
      return ['mlp.gate_proj', 'mlp.up_proj'].map((part, half) => [
        name.replace(joined, part),
        {
          ...tensor,
          shape: [rows / 2, columns],
          read: () => tensor.read().subarray(half * size, (half + 1) * size),
        },
      ]);
    }),
  );

function lfm2(decoder: Decoder, settings: Settings): Values {
  if (settings.optionalFlag('conv_bias')) throw unfit('the biases of convolutions');
  return {
    ...common(decoder, settings),
    'attention.head_count_kv': decoder.layers.map(({ taps }) => (taps === undefined ? decoder.keyHeads : 0)),
    'shortconv.l_cache': settings.count('conv_L_cache'),
  };
}

/** By `model_type`. */
export const forms: Readonly<Record<string, Form>> = {
  llama: { name: 'llama', values: common },
  mistral: { name: 'llama', values: common },
  qwen2: { name: 'qwen2', values: common },
  qwen3: { name: 'qwen3', values: common },
  qwen3_5_text: { name: 'qwen35', values: qwen35 },
  ministral3: { name: 'mistral3', values: ministral3 },
  olmo2: { name: 'olmo2', values: common },
  olmo3: { name: 'olmo2', values: withWindow },
  smollm3: { name: 'smollm3', values: common },
  granite: { name: 'granite', values: granite },
  granitemoehybrid: { name: 'granite', values: granite, tensors: asGranite3 },
  lfm2: { name: 'lfm2', values: lfm2 },
  phi3: { name: 'phi3', values: phi3 },
  gemma2: { name: 'gemma2', values: withWindow },
  gemma3_text: { name: 'gemma3', values: gemma3 },
  gemma4_text: { name: 'gemma4', values: gemma4 },
  gpt2: {
    name: 'gpt2',
    values: (decoder, settings) => ({
      ...sizes(decoder, settings),
      'attention.layer_norm_epsilon': new Decimal(decoder.epsilon),
    }),
  },
  gpt_neox: {
    name: 'gptneox',
    values: (decoder, settings) => ({
      ...sizes(decoder, settings),
      'attention.layer_norm_epsilon': new Decimal(decoder.epsilon),
      'rope.dimension_count': 2 * (decoder.layers[0]?.rotary?.frequencies.length ?? 0),
      'rope.freq_base': new Decimal(thetaOf(settings)),
      use_parallel_residual: decoder.isParallel,
    }),
  },
};
