import { CheckpointError } from '../errors.ts';

/** Any part of config.json with names. */
export type Config = Readonly<Record<string, unknown>>;

/** What config.json says, by the common names of `transformers`. A setting that is null counts as none. */
export interface Settings {
  /** Throws `CheckpointError` `bad-checkpoint` unless it is a positive number. */
  number(name: string): number;
  optionalNumber(name: string): number | undefined;
  /** Like `number`, for what is counted. */
  count(name: string): number;
  optionalFlag(name: string): boolean | undefined;
  optionalText(name: string): string | undefined;
  optionalTexts(name: string): readonly string[] | undefined;
  optionalNumbers(name: string): readonly number[] | undefined;
  /** Integers from 0. */
  optionalIndices(name: string): readonly number[] | undefined;
  /** Settings inside this one. */
  part(name: string): Settings | undefined;
  /** The names that the file gives here. */
  names(): readonly string[];
}

/** Where an architecture's config.json differs from others. */
export interface SettingsForm {
  /** Its own names of settings, by the common ones. */
  readonly names?: Readonly<Record<string, string>>;
  /** What holds where the file does not say it, by the common names. */
  readonly defaults?: Config;
}

const isNumber = (value: unknown): value is number => typeof value === 'number' && Number.isFinite(value);
const isPositive = (value: unknown): value is number => isNumber(value) && value > 0;
const isIndex = (value: unknown): value is number => Number.isSafeInteger(value) && Number(value) >= 0;
const isText = (value: unknown): value is string => typeof value === 'string';
const isFlag = (value: unknown): value is boolean => typeof value === 'boolean';
const listOf =
  <Element>(holds: (value: unknown) => value is Element) =>
  (value: unknown): value is readonly Element[] =>
    Array.isArray(value) && value.every(holds);

export const isConfig = (value: unknown): value is Config =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Models that see, too, have the decoder's settings in a part of their own. */
export const ofDecoder = ({ text_config: text, ...config }: Config): Config =>
  isConfig(text) ? { ...config, ...text } : config;

/** Sets `tie_word_embeddings`, in the decoder's own part too if that has it. */
export function withTiedHead(config: Config, isTied: boolean): Config {
  const { text_config: text } = config;
  const tie = { tie_word_embeddings: isTied };
  return {
    ...config,
    ...tie,
    ...(isConfig(text) && 'tie_word_embeddings' in text && { text_config: { ...text, ...tie } }),
  };
}

/** Reads settings one by one, each checked where it is read. */
export function createSettings(config: Config, { names = {}, defaults = {} }: SettingsForm = {}): Settings {
  const ownName = (name: string): string => (Object.hasOwn(names, name) ? (names[name] ?? name) : name);
  const given = (name: string): unknown => {
    const own = ownName(name);
    if (Object.hasOwn(config, own)) return config[own] ?? undefined;
    return Object.hasOwn(defaults, name) ? defaults[name] : undefined;
  };
  const bad = (name: string, expected: string): CheckpointError => {
    const value = given(name);
    const shown = value === undefined ? 'none' : JSON.stringify(value);
    return new CheckpointError(
      `config.json: ${ownName(name)} must be ${expected}, got ${shown}. Fix the file, or download it again.`,
      {
        code: 'bad-checkpoint',
        setting: ownName(name),
        value,
      },
    );
  };
  const read =
    <Value>(expected: string, holds: (value: unknown) => value is Value) =>
    (name: string): Value | undefined => {
      const value = given(name);
      if (value === undefined || holds(value)) return value;
      throw bad(name, expected);
    };
  const optionalNumber = read('a number', isNumber);
  return {
    names: () => Object.keys(config),
    optionalNumber,
    optionalFlag: read('true or false', isFlag),
    optionalText: read('a string', isText),
    optionalTexts: read('a list of strings', listOf(isText)),
    optionalNumbers: read('a list of positive numbers', listOf(isPositive)),
    optionalIndices: read('a list of non-negative integers', listOf(isIndex)),
    number(name) {
      const value = given(name);
      if (isPositive(value)) return value;
      throw bad(name, 'a positive number');
    },
    count(name) {
      const value = given(name);
      if (isPositive(value) && Number.isSafeInteger(value)) return value;
      throw bad(name, 'a positive integer');
    },
    part(name) {
      const value = read('an object', isConfig)(name);
      return value && createSettings(value);
    },
  };
}
