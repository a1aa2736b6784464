import { CheckpointError } from '../errors.ts';
import { type Activation, activationOf } from './activations.ts';
import type { Architecture, Layer, LayerSizes } from './architecture.ts';
import { type LayerKind, parametersOf, rotaryOf } from './rotary.ts';
import { createSettings, type Settings } from './settings.ts';

/** A decoder in numbers. */
export interface Decoder extends LayerSizes {
  readonly architecture: Architecture;
  readonly width: number;
  readonly heads: number;
  readonly epsilon: number;
  readonly activation: Activation;
  /** Both blocks of a layer read what came into it. */
  readonly isParallel: boolean;
  /** Whether the embedding is the head, where the file says so. */
  readonly isTied: boolean | undefined;
  /** No score of attention gets larger than this. */
  readonly scoreMax?: number;
  /** No logit gets larger than this. */
  readonly logitMax?: number;
  /** Factors of the embedding, of what blocks add to the stream, and of the logits. */
  readonly multipliers?: { readonly embedding: number; readonly residual: number; readonly logits: number };
  /** Queries are multiplied by 1 + beta·ln(1 + ⌊position / period⌋). */
  readonly queryGrowth?: { readonly beta: number; readonly period: number };
  /** Of each layer's own embedding of a token. */
  readonly layerEmbeddingWidth?: number;
  readonly layers: readonly Layer[];
}

function checkOnly(settings: Settings, only: Architecture['only'] = {}): void {
  for (const [name, expected] of Object.entries(only)) {
    const read =
      typeof expected === 'boolean'
        ? settings.optionalFlag
        : typeof expected === 'number'
          ? settings.optionalNumber
          : settings.optionalText;
    const value = read(name) ?? expected;
    if (value !== expected)
      throw new CheckpointError(
        `config.json: ${name}=${value} is not supported (supported: ${expected}). Choose another model.`,
        {
          code: 'unknown-architecture',
          setting: name,
          value,
        },
      );
  }
}

type Kind = LayerKind | 'conv' | 'linear_attention';

/** The kind of layers that an architecture has beside full attention, and which they are unless `layer_types` says so. */
function otherKindOf(
  settings: Settings,
  { slides, weights }: Architecture,
): readonly [Kind, (layer: number) => boolean] | undefined {
  if (weights.convolution)
    return ['conv', (layer) => settings.optionalIndices('full_attn_idxs')?.includes(layer) === false];
  if (weights.linearAttention)
    return ['linear_attention', (layer) => (layer + 1) % settings.count('full_attention_interval') !== 0];
  return slides && ['sliding_attention', (layer) => slides(settings, layer)];
}

function kindsOf(settings: Settings, architecture: Architecture): readonly Kind[] {
  const count = settings.count('num_hidden_layers');
  const [other = 'sliding_attention', isOther] = otherKindOf(settings, architecture) ?? [];
  const known = ['full_attention', other] as const;
  const listed = isOther && settings.optionalTexts('layer_types');
  if (listed && listed.length < count)
    throw new CheckpointError(
      `config.json: layer_types lists ${listed.length} layers, but the model has ${count}. ` +
        'Fix the file, or download it again.',
      {
        code: 'bad-checkpoint',
        layers: listed.length,
      },
    );
  return Array.from({ length: count }, (_, layer) => {
    if (architecture.endsWithFull && layer === count - 1) return known[0];
    const given = listed?.[layer] ?? known[isOther?.(layer) ? 1 : 0];
    const kind = given === 'attention' ? known[0] : known.find((each) => each === given);
    if (kind) return kind;
    throw new CheckpointError(
      `config.json: the layer type ${given} is not supported (supported: ${known.join(', ')}). Choose another model.`,
      { code: 'unknown-architecture', kind: given },
    );
  });
}

/** A layer's factor of scores: one over the root of the heads' width, unless the file has another number. */
function scaleOf(settings: Settings, headWidth: number, layer: number): number {
  const isScaled = settings.optionalFlag('scale_attn_weights') ?? true;
  const isByLayer = settings.optionalFlag('scale_attn_by_inverse_layer_idx') ?? false;
  const scale = isScaled ? (settings.optionalNumber('query_pre_attn_scalar') ?? headWidth) ** -0.5 : 1;
  return isByLayer ? scale / (layer + 1) : scale;
}

function linearLayerOf(settings: Settings): Layer {
  const [keyHeads, heads] = [
    settings.count('linear_num_key_heads'),
    settings.count('linear_num_value_heads'),
  ];
  if (heads % keyHeads !== 0)
    throw new CheckpointError(
      `config.json: linear_num_value_heads (${heads}) must be a multiple of linear_num_key_heads (${keyHeads}). Fix the file, or download it again.`,
      { code: 'bad-checkpoint', heads, keyHeads },
    );
  const keyWidth = settings.count('linear_key_head_dim');
  return {
    scale: keyWidth ** -0.5,
    taps: settings.count('linear_conv_kernel_dim'),
    linear: { heads, keyHeads, keyWidth, valueWidth: settings.count('linear_value_head_dim') },
  };
}

function checkHeads(settings: Settings, { headWidth, keyHeads }: Omit<LayerSizes, 'innerWidth'>): void {
  const [width, heads] = [settings.count('hidden_size'), settings.count('num_attention_heads')];
  if (!Number.isSafeInteger(headWidth) || !Number.isSafeInteger(heads / keyHeads))
    throw new CheckpointError(
      `config.json: ${heads} attention heads do not fit ${keyHeads} key-value heads and hidden size ` +
        `${width}. The heads must divide the hidden size and be a multiple of the key-value heads.`,
      { code: 'bad-checkpoint', width, heads, keyHeads },
    );
}

function layersOf(settings: Settings, architecture: Architecture, headWidth: number): readonly Layer[] {
  const { turns, turnsIn = () => true, hasMultipliers } = architecture;
  return kindsOf(settings, architecture).map((kind, layer, kinds) => {
    if (kind === 'conv') return { scale: 1, taps: settings.count('conv_L_cache') };
    if (kind === 'linear_attention') return linearLayerOf(settings);
    const own = architecture.ownOf?.(settings, kinds, layer);
    if (own?.sizes) checkHeads(settings, own.sizes);
    return {
      scale: hasMultipliers ? settings.number('attention_multiplier') : scaleOf(settings, headWidth, layer),
      ...(kind === 'sliding_attention' && { window: settings.count('sliding_window') }),
      ...(turns !== 'not' &&
        turnsIn(settings, layer) && {
          rotary: rotaryOf(settings, kind, own?.sizes?.headWidth ?? headWidth, architecture),
        }),
      ...own,
    };
  });
}

/** Heads of keys, if there may be fewer: not where one matrix gives each head its query, key and value. */
function keyHeadsOf(settings: Settings, { weights }: Architecture): number | undefined {
  const { inputs } = weights.attention;
  const isByHead = 'joined' in inputs && inputs.order === 'by-head';
  return isByHead ? undefined : settings.optionalNumber('num_key_value_heads');
}

const multipliersOf = (settings: Settings): NonNullable<Decoder['multipliers']> => ({
  embedding: settings.number('embedding_multiplier'),
  residual: settings.number('residual_multiplier'),
  logits: 1 / settings.number('logits_scaling'),
});

function queryGrowthOf(settings: Settings): NonNullable<Decoder['queryGrowth']> {
  const parameters = parametersOf(settings, 'full_attention') ?? createSettings({});
  return {
    period: parameters.count('original_max_position_embeddings'),
    beta: parameters.optionalNumber('llama_4_scaling_beta') ?? 0,
  };
}

/**
 * What config.json makes of an architecture. Throws `CheckpointError`: `bad-checkpoint` for settings that make no
 * sense, `unknown-architecture` for those that are not known.
 */
export function decoderOf(architecture: Architecture, settings: Settings): Decoder {
  checkOnly(settings, architecture.only);
  const width = settings.count('hidden_size');
  const heads = settings.count('num_attention_heads');
  const keyHeads = keyHeadsOf(settings, architecture) ?? heads;
  const headWidth = settings.optionalNumber('head_dim') ?? width / heads;
  checkHeads(settings, { headWidth, keyHeads });
  const embedsPerLayer =
    architecture.embedsPerLayer && settings.optionalNumber('hidden_size_per_layer_input');
  const scoreMax = architecture.capsScores ? settings.optionalNumber('attn_logit_softcapping') : undefined;
  const logitMax = settings.optionalNumber('final_logit_softcapping');
  return {
    architecture,
    width,
    innerWidth:
      architecture.innerWidth?.(settings) ?? settings.optionalNumber('intermediate_size') ?? 4 * width,
    heads,
    keyHeads,
    headWidth,
    epsilon: settings.number('norm_eps'),
    activation: activationOf(settings.optionalText('hidden_act') ?? ''),
    isParallel: settings.optionalFlag('use_parallel_residual') ?? false,
    isTied: settings.optionalFlag('tie_word_embeddings'),
    ...(scoreMax !== undefined && { scoreMax }),
    ...(logitMax !== undefined && { logitMax }),
    ...(architecture.hasMultipliers && { multipliers: multipliersOf(settings) }),
    ...(architecture.growsQueries && { queryGrowth: queryGrowthOf(settings) }),
    ...(embedsPerLayer && { layerEmbeddingWidth: settings.count('hidden_size_per_layer_input') }),
    layers: layersOf(settings, architecture, headWidth),
  };
}
