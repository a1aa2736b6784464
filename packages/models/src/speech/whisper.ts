/** Whisper's settings and special tokens (Radford et al. 2022). */
import { type SettingsOf, windowPositions, windowTokens } from '@murmuration/base';
import type { TokenizerSource } from '@murmuration/tokenizer';
import { CheckpointError } from '../errors.ts';
import { type Activation, activationOf } from '../graphs/activations.ts';
import { type Config, createSettings } from '../graphs/settings.ts';

export interface Stack {
  readonly layers: number;
  readonly heads: number;
  readonly innerWidth: number;
}

export interface Whisper {
  readonly vocabulary: number;
  readonly width: number;
  readonly melBins: number;
  readonly encoder: Stack;
  readonly decoder: Stack;
  readonly activation: Activation;
}

/** The vocabulary of Whisper's English-only checkpoints, which take no language token. */
const englishVocabulary = 51_864;

/** Whether a `config.json` describes a model for speech recognition, supported or not. */
export const isSpeechModel = ({ model_type: type, architectures }: Config): boolean =>
  /^(whisper|wav2vec2|hubert|wavlm|moonshine|parakeet)/.test(String(type)) ||
  /ForCTC/.test(String(architectures));

const unsupported = (what: string): CheckpointError =>
  new CheckpointError(
    `config.json: ${what} is not supported. Choose a multilingual Whisper, such as openai/whisper-tiny.`,
    { code: 'unknown-architecture', known: ['whisper'] },
  );

/** Throws `CheckpointError` `unknown-architecture`, `bad-checkpoint`. */
export function whisperOf(config: Config): Whisper {
  if (config.model_type !== 'whisper')
    throw unsupported(`the speech model ${JSON.stringify(config.model_type)}`);
  const settings = createSettings(config);
  const [width, vocabulary] = [settings.count('d_model'), settings.count('vocab_size')];
  if (vocabulary === englishVocabulary) throw unsupported('an English-only Whisper');
  if (settings.optionalFlag('scale_embedding')) throw unsupported('scale_embedding');
  if (
    settings.count('max_source_positions') !== windowPositions ||
    settings.count('max_target_positions') !== windowTokens
  )
    throw unsupported(`a window other than 30 seconds and ${windowTokens} tokens`);
  function stackOf(name: string): Stack {
    const heads = settings.count(`${name}_attention_heads`);
    if (width % heads !== 0) throw unsupported(`a width of ${width} with ${heads} attention heads`);
    return { heads, layers: settings.count(`${name}_layers`), innerWidth: settings.count(`${name}_ffn_dim`) };
  }
  return {
    width,
    vocabulary,
    melBins: settings.count('num_mel_bins'),
    encoder: stackOf('encoder'),
    decoder: stackOf('decoder'),
    activation: activationOf(settings.optionalText('activation_function') ?? 'gelu'),
  };
}

export interface WhisperVocabulary {
  /** Tokens of text, in the letters of a byte-level BPE. */
  readonly tokens: Readonly<Record<string, number>>;
  readonly merges: readonly string[];
  /** Special tokens, by their text. */
  readonly added: Readonly<Record<string, number>>;
  /** Tokens by language code. */
  readonly languages: Readonly<Record<string, number>>;
  readonly marks: Omit<SettingsOf<'speech'>['marks'], 'language'>;
}

interface TokenizerJson {
  readonly model: { readonly vocab: Record<string, number>; readonly merges: (string | string[])[] };
  readonly added_tokens?: readonly { readonly content: string; readonly id: number }[];
}

/** Throws `CheckpointError` `bad-checkpoint` for any other tokenizer. */
export function vocabularyOf(tokenizer: Pick<TokenizerSource, 'file'> | undefined): WhisperVocabulary {
  const json: TokenizerJson | undefined = tokenizer && JSON.parse(new TextDecoder().decode(tokenizer.file));
  const added = Object.fromEntries((json?.added_tokens ?? []).map(({ content, id }) => [content, id]));
  function idOf(name: string): number {
    const id = added[`<|${name}|>`];
    if (id !== undefined) return id;
    throw new CheckpointError(
      `The model has no tokenizer.json with the token <|${name}|>. Save Whisper's own tokenizer into its folder.`,
      { code: 'bad-checkpoint' },
    );
  }
  const marks = {
    start: idOf('startoftranscript'),
    transcribe: idOf('transcribe'),
    previous: idOf('startofprev'),
    noTimestamps: idOf('notimestamps'),
    end: idOf('endoftext'),
  };
  const { vocab: tokens, merges } = (json as TokenizerJson).model;
  const languages = Object.entries(added).filter(([, id]) => id > marks.start && id < idOf('translate'));
  return {
    tokens,
    merges: merges.map((pair) => [pair].flat().join(' ')),
    added,
    languages: Object.fromEntries(languages.map(([name, id]) => [name.slice(2, -2), id])),
    marks,
  };
}
