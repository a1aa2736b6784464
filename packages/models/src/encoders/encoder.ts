import { CheckpointError } from '../errors.ts';
import { type Activation, activationOf } from '../graphs/activations.ts';
import { type Config, createSettings } from '../graphs/settings.ts';
import { type EncoderFamily, familyOf } from './families.ts';

/** An encoder's checked settings. */
export interface Encoder {
  readonly family: EncoderFamily;
  readonly vocabulary: number;
  readonly width: number;
  readonly innerWidth: number;
  readonly heads: number;
  readonly layers: number;
  readonly positions: number;
  readonly tokenTypes: number;
  /** The id of the padding token. */
  readonly padding: number;
  /** The most tokens of one text, special tokens included. */
  readonly contextMax: number;
  readonly epsilon: number;
  readonly activation: Activation;
}

const unsupported = (setting: string): CheckpointError =>
  new CheckpointError(`config.json: an encoder with ${setting} is not supported. Choose another model.`, {
    code: 'unknown-architecture',
    setting,
  });

/** Throws `CheckpointError` `unknown-architecture`, `bad-checkpoint`. */
export function encoderOf(config: Config): Encoder {
  const family = familyOf(config);
  const settings = createSettings(config, family.settings);
  const positionType = settings.optionalText('position_embedding_type') ?? 'absolute';
  if (positionType !== 'absolute') throw unsupported(`position_embedding_type ${positionType}`);
  if (settings.optionalFlag('is_decoder')) throw unsupported('is_decoder');
  const [width, heads] = [settings.count('hidden_size'), settings.count('num_attention_heads')];
  if (width % heads !== 0) throw unsupported(`${heads} attention heads at a width of ${width}`);
  const positions = settings.count('max_position_embeddings');
  const padding = settings.optionalNumber('pad_token_id') ?? 0;
  return {
    family,
    width,
    heads,
    positions,
    padding,
    vocabulary: settings.count('vocab_size'),
    innerWidth: settings.count('intermediate_size'),
    layers: settings.count('num_hidden_layers'),
    tokenTypes: settings.count('type_vocab_size'),
    contextMax: family.positionsFollowPadding ? positions - padding - 1 : positions,
    epsilon: settings.number('layer_norm_eps'),
    activation: activationOf(settings.optionalText('hidden_act') ?? 'gelu'),
  };
}
