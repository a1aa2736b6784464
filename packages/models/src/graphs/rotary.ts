/**
 * Rotary position embeddings (Su et al. 2021) in all the ways in which they are stretched to longer texts, as
 * `transformers` computes them in `modeling_rope_utils.py`.
 */
import { CheckpointError } from '../errors.ts';
import type { Settings } from './settings.ts';

/** How an architecture applies RoPE. */
export interface RotaryForm {
  readonly turns: 'not' | 'wholly' | 'partly';
  /** RoPE scaling that the file gives for all layers holds only for those without a window. */
  readonly stretchesFullOnly?: true;
}

/** How queries and keys turn with their position. */
export interface Rotary {
  /** Radians per position, one for each pair of channels; channels beyond these pairs do not turn. */
  readonly frequencies: readonly number[];
  /** Other frequencies, for texts of more than so many tokens. */
  readonly long?: { readonly beyond: number; readonly frequencies: readonly number[] };
  /** Frequencies go down with the length of texts that have more than so many tokens. */
  readonly stretch?: { readonly beyond: number; readonly factor: number };
  /** Cosines and sines are multiplied by it. */
  readonly magnitude: number;
}

/** What the ways of scaling need. */
interface Scaled {
  readonly plain: readonly number[];
  /** Channels that turn. */
  readonly width: number;
  /** `partial_rotary_factor`. */
  readonly share: number;
  readonly theta: number;
  readonly parameters: Settings;
  /** The longest text that the model is for. */
  readonly lengthMax: () => number;
  /** The longest text before its context was made longer. */
  readonly originalLength: () => number;
}

/** YaRN's magnitude (Peng et al. 2023, equation 22). */
const yarnMagnitude = (factor: number, scale = 1): number =>
  factor <= 1 ? 1 : 0.1 * scale * Math.log(factor) + 1;

/** YaRN: high frequencies stay, low ones are divided, those between are mixed (Peng et al. 2023, section 3.2). */
function yarn({ plain, width, theta, parameters, lengthMax, originalLength }: Scaled): Rotary {
  const length = originalLength();
  const factor = parameters.optionalNumber('factor') ?? lengthMax() / length;
  const turnsAt = (turns: number): number =>
    (width * Math.log(length / (turns * 2 * Math.PI))) / (2 * Math.log(theta));
  const bounds = [
    turnsAt(parameters.optionalNumber('beta_fast') || 32),
    turnsAt(parameters.optionalNumber('beta_slow') || 1),
  ] as const;
  const isWhole = parameters.optionalFlag('truncate') ?? true;
  const first = Math.max(isWhole ? Math.floor(bounds[0]) : bounds[0], 0);
  const last = Math.min(isWhole ? Math.ceil(bounds[1]) : bounds[1], width - 1);
  const span = first === last ? 0.001 : last - first;
  const frequencies = plain.map((frequency, index) => {
    const divided = Math.min(Math.max((index - first) / span, 0), 1);
    return (frequency / factor) * divided + frequency * (1 - divided);
  });
  const [own, all] = ['mscale', 'mscale_all_dim'].map((name) => parameters.optionalNumber(name));
  const magnitude =
    own && all ? yarnMagnitude(factor, own) / yarnMagnitude(factor, all) : yarnMagnitude(factor);
  return { frequencies, magnitude: parameters.optionalNumber('attention_factor') ?? magnitude };
}

/** LongRoPE: a divisor for each frequency, one list for short texts and one for long (Ding et al. 2024). */
function longRope({ plain, parameters, lengthMax, originalLength }: Scaled): Rotary {
  const beyond = originalLength();
  const factor = parameters.optionalNumber('factor') ?? lengthMax() / beyond;
  const dividedBy = (name: string): readonly number[] => {
    const divisors = parameters.optionalNumbers(name);
    if (divisors?.length !== plain.length)
      throw new CheckpointError(
        `config.json: ${name} must have ${plain.length} numbers, got ${divisors?.length ?? 'none'}. ` +
          'Fix the file, or download it again.',
        { code: 'bad-checkpoint', setting: name },
      );
    return plain.map((frequency, index) => frequency / (divisors[index] as number));
  };
  const magnitude = factor <= 1 ? 1 : Math.sqrt(1 + Math.log(factor) / Math.log(beyond));
  return {
    frequencies: dividedBy('short_factor'),
    long: { beyond, frequencies: dividedBy('long_factor') },
    magnitude: parameters.optionalNumber('attention_factor') ?? magnitude,
  };
}

/** Llama 3.1: long waves are stretched, short ones stay, those between are mixed. */
function llama3({ plain, parameters, originalLength }: Scaled): Rotary {
  const [factor, low, high] = ['factor', 'low_freq_factor', 'high_freq_factor'].map((name) =>
    parameters.number(name),
  ) as [number, number, number];
  const length = originalLength();
  const frequencies = plain.map((frequency) => {
    const turns = (length * frequency) / (2 * Math.PI);
    const kept = Math.min(Math.max((turns - low) / (high - low), 0), 1);
    return (frequency / factor) * (1 - kept) + frequency * kept;
  });
  return { frequencies, magnitude: 1 };
}

/** Gemma 4: the frequencies are those of the whole head, and all but the highest are 0. */
function proportional({ plain, width, share, parameters }: Scaled): Rotary {
  const pairs = Math.floor((share * width) / 2);
  const factor = parameters.optionalNumber('factor') ?? 1;
  return {
    frequencies: plain.map((frequency, pair) => (pair < pairs ? frequency / factor : 0)),
    magnitude: 1,
  };
}

const scalings: Readonly<Record<string, (scaled: Scaled) => Rotary>> = {
  default: ({ plain }) => ({ frequencies: plain, magnitude: 1 }),
  linear: ({ plain, parameters }) => {
    const factor = parameters.number('factor');
    return { frequencies: plain.map((frequency) => frequency / factor), magnitude: 1 };
  },
  dynamic: ({ plain, parameters, lengthMax }) => ({
    frequencies: plain,
    stretch: { beyond: lengthMax(), factor: parameters.number('factor') },
    magnitude: 1,
  }),
  yarn,
  longrope: longRope,
  llama3,
  proportional,
};

/** Kinds of layers, as `layer_types` names them. */
export type LayerKind = 'full_attention' | 'sliding_attention';

const allParametersOf = (settings: Settings): Settings | undefined =>
  settings.part('rope_scaling') ?? settings.part('rope_parameters');

const isByKind = (given: Settings | undefined): boolean =>
  (given?.part('full_attention') ?? given?.part('sliding_attention')) !== undefined;

/** The settings that hold for one kind of layer: files have them by kind, for all layers, or beside the others. */
export function parametersOf(settings: Settings, kind: LayerKind): Settings | undefined {
  const given = allParametersOf(settings);
  return isByKind(given) ? given?.part(kind) : given;
}

/** The way of scaling; files of Phi 3 call LongRoPE `su` or `yarn`, too. */
function typeOf(parameters: Settings | undefined): string {
  if (parameters?.optionalNumbers('short_factor')) return 'longrope';
  return parameters?.optionalText('rope_type') ?? parameters?.optionalText('type') ?? 'default';
}

/**
 * How a kind of layer turns its queries and keys of `headWidth` channels. Throws `CheckpointError`
 * `unknown-architecture` for a way of scaling that is not known.
 */
export function rotaryOf(
  settings: Settings,
  kind: LayerKind,
  headWidth: number,
  { turns, stretchesFullOnly }: RotaryForm,
): Rotary {
  const turnsPartly = turns === 'partly';
  const localTheta =
    kind === 'sliding_attention' ? settings.optionalNumber('rope_local_base_freq') : undefined;
  const given = parametersOf(settings, kind);
  const isLocal = localTheta !== undefined && given?.optionalNumber('rope_theta') === undefined;
  const parameters = isLocal ? undefined : given;
  const theta = parameters?.optionalNumber('rope_theta') ?? localTheta ?? settings.number('rope_theta');
  const isPlain = stretchesFullOnly && kind === 'sliding_attention' && !isByKind(allParametersOf(settings));
  const type = isPlain ? 'default' : typeOf(parameters);
  const share =
    parameters?.optionalNumber('partial_rotary_factor') ??
    settings.optionalNumber('partial_rotary_factor') ??
    1;
  const scale = Object.hasOwn(scalings, type) ? scalings[type] : undefined;
  const covered = type === 'proportional' ? 1 : share;
  const width = Math.trunc(headWidth * covered);
  const isWhole = width > 0 && width % 2 === 0 && width <= headWidth;
  if (!scale || !isWhole || (covered !== 1 && !turnsPartly))
    throw new CheckpointError(
      `config.json: RoPE of type ${type} on ${width} of ${headWidth} channels is not supported (supported: ` +
        `${Object.keys(scalings).join(', ')}, on an even number of ` +
        `channels${turnsPartly ? '' : ' that covers the whole head'}). Choose another model.`,
      { code: 'unknown-architecture', type, width },
    );
  const lengthMax = (): number => settings.count('max_position_embeddings');
  return scale({
    plain: Array.from({ length: width / 2 }, (_, pair) => theta ** ((-2 * pair) / width)),
    width,
    share,
    theta,
    parameters: parameters ?? settings,
    lengthMax,
    originalLength: () =>
      settings.optionalNumber('original_max_position_embeddings') ??
      parameters?.optionalNumber('original_max_position_embeddings') ??
      lengthMax(),
  });
}
