/** A `tokenizer.json` as llama.cpp has it: the counterpart of `files/gguf/tokenizer`. */
import type { TokenizerSource } from '@murmuration/tokenizer';
import { CheckpointError } from '../../errors.ts';
import { plainPattern, wordSplits } from '../../files/gguf/tokenizer/word-splits.ts';
import { endsOf, tokenizerSettings } from '../tokenizer-files.ts';
import { Decimal, type GgufValue } from './write-gguf.ts';

type Json = Readonly<Record<string, unknown>>;

export interface TokenizerJson {
  readonly added_tokens?: readonly {
    readonly id: number;
    readonly content: string;
    readonly special: boolean;
  }[];
  readonly normalizer?: Json | null;
  readonly pre_tokenizer?: Json | null;
  readonly model: {
    readonly type?: string;
    readonly vocab: Readonly<Record<string, number>>;
    readonly merges?: readonly (string | readonly [string, string])[];
    readonly byte_fallback?: boolean;
    readonly ignore_merges?: boolean;
    readonly unk_token?: string | null;
  };
}

const unfit = (what: string): CheckpointError =>
  new CheckpointError(
    `Cannot export to GGUF: tokenizer.json uses ${what}, which this export cannot convert for llama.cpp. ` +
      'Export a folder instead, which keeps the tokenizer unchanged.',
    { code: 'unfit' },
  );

/** Steps inside each other as one list, of what they do to a text alone. */
function stepsOf(step: Json | null | undefined): readonly string[] {
  if (!step) return [];
  const inner = (step.pretokenizers ?? step.normalizers) as readonly Json[] | undefined;
  if (inner) return inner.flatMap(stepsOf);
  if (step.type === 'ByteLevel') return [`bytes ${step.use_regex ?? true} ${step.add_prefix_space ?? false}`];
  if (step.type === 'Digits') return [`digits ${step.individual_digits}`];
  if (step.type !== 'Split') return [JSON.stringify(step)];
  const pattern = plainPattern(JSON.stringify(step.pattern));
  // The known patterns with this ending match every character, so removing what they do not match removes nothing.
  const keepsAll =
    step.behavior === 'Removed' && step.invert === true && pattern.endsWith(String.raw`|\\s+"}`);
  return [`split ${pattern} ${keepsAll ? 'Isolated false' : `${step.behavior} ${step.invert ?? false}`}`];
}

/** The name that llama.cpp has for a way to split words. */
function splitNameOf({ pre_tokenizer: steps, normalizer, model }: TokenizerJson): string {
  // Where nothing merges, every byte is a token, however words are split.
  if (model.merges?.length === 0) return 'gpt-2';
  const wanted = stepsOf(steps).join('\n');
  const alike = Object.entries(wordSplits).filter(
    ([, split]) =>
      split.steps.flatMap(stepsOf).join('\n') === wanted &&
      (split.ignoresMerges ?? false) === (model.ignore_merges ?? false),
  );
  const composes = stepsOf(normalizer).length > 0;
  const found = alike.find(([, split]) => (split.normalizer !== undefined) === composes) ?? alike[0];
  if (found) return found[0];
  throw unfit('an unknown pre-tokenizer');
}

const kinds = { normal: 1, unknown: 2, control: 3, user: 4, unused: 5, byte: 6 } as const;

/** Texts and kinds of all tokens; the embedding may have more rows than there are tokens. */
function tokensOf({ model, added_tokens: added = [] }: TokenizerJson, rows: number) {
  const texts = Array.from({ length: rows }, (_, id) => `[PAD${id}]`);
  const types = Array.from({ length: rows }, (): number => kinds.unused);
  const set = (id: number, text: string, kind: number): void => {
    texts[id] = text;
    types[id] = kind;
  };
  for (const [text, id] of Object.entries(model.vocab)) {
    const isByte = model.byte_fallback === true && /^<0x[0-9A-F]{2}>$/.test(text);
    set(id, text, isByte ? kinds.byte : kinds.normal);
  }
  for (const { id, content, special } of added) set(id, content, special ? kinds.control : kinds.user);
  const unknown = model.unk_token == null ? undefined : model.vocab[model.unk_token];
  if (model.byte_fallback && unknown !== undefined) types[unknown] = kinds.unknown;
  return { texts, types, unknown };
}

export const jsonOf = ({ file }: TokenizerSource): TokenizerJson =>
  JSON.parse(new TextDecoder().decode(file));

/** By their ids. */
export const tokenTextsOf = (source: TokenizerSource): readonly string[] =>
  tokensOf(jsonOf(source), source.vocabulary).texts;

const pairOf = (merge: string | readonly [string, string]): readonly string[] =>
  typeof merge === 'string' ? merge.split(' ') : merge;

/** Pieces merge by scores, the highest first. */
function scoresOf({ model }: TokenizerJson, rows: number): readonly Decimal[] {
  const scores = new Float64Array(rows);
  const isKnown = new Uint8Array(rows);
  for (const [rank, merge] of (model.merges ?? []).entries()) {
    const id = model.vocab[pairOf(merge).join('')];
    if (id === undefined || isKnown[id]) continue;
    isKnown[id] = 1;
    scores[id] = -rank;
  }
  return Array.from(scores, (score) => new Decimal(score));
}

const beginsWithSpace = (json: TokenizerJson): boolean =>
  [...stepsOf(json.normalizer), ...stepsOf(json.pre_tokenizer)].some(
    (step) => step.includes('"Prepend"') || (step.includes('"Metaspace"') && !step.includes('"never"')),
  );

/**
 * The values of a tokenizer, by llama.cpp's keys. Throws `CheckpointError` `unfit` for one that it does not know.
 *
 * @param rows Of the embedding.
 * @param begin The BOS token, where the tokenizer names none.
 * @param architecture As `general.architecture` has it.
 */
export function tokenizerValues(
  source: TokenizerSource,
  rows: number,
  begin: number | undefined,
  architecture: string,
): Readonly<Record<string, GgufValue | undefined>> {
  const json = jsonOf(source);
  const { model } = json;
  if (model.type !== 'BPE') throw unfit(`the model type ${model.type}`);
  const { texts, types, unknown } = tokensOf(json, rows);
  const [answerEnd] = endsOf(source);
  const settings = tokenizerSettings(source);
  const idOf = (name: string): number | undefined => {
    const id = texts.indexOf(settings[name] as string);
    return id < 0 ? undefined : id;
  };
  // Without a named EOS token, the end of an answer is what must stop generation.
  const end = source.specialTokens?.eos_token === undefined ? answerEnd : idOf('eos_token');
  const merges = (): readonly string[] => (model.merges ?? []).map((merge) => pairOf(merge).join(' '));
  const isGemma4 = architecture === 'gemma4' && model.byte_fallback && !beginsWithSpace(json);
  const kind = model.byte_fallback
    ? {
        'tokenizer.ggml.model': 'llama',
        'tokenizer.ggml.pre': 'default',
        'tokenizer.ggml.scores': scoresOf(json, rows),
        'tokenizer.ggml.add_space_prefix': beginsWithSpace(json),
      }
    : {
        'tokenizer.ggml.model': 'gpt2',
        'tokenizer.ggml.pre': splitNameOf(json),
        'tokenizer.ggml.merges': merges(),
      };
  return {
    ...kind,
    ...(isGemma4 && {
      'tokenizer.ggml.model': 'gemma4',
      'tokenizer.ggml.pre': undefined,
      'tokenizer.ggml.merges': merges(),
    }),
    'tokenizer.ggml.tokens': texts,
    'tokenizer.ggml.token_type': types,
    'tokenizer.ggml.bos_token_id': idOf('bos_token') ?? begin,
    'tokenizer.ggml.eos_token_id': end,
    'tokenizer.ggml.eot_token_id': answerEnd === end ? undefined : answerEnd,
    'tokenizer.ggml.unknown_token_id': idOf('unk_token') ?? (model.byte_fallback ? unknown : undefined),
    'tokenizer.ggml.padding_token_id': idOf('pad_token'),
    'tokenizer.ggml.add_bos_token': source.begin !== undefined,
    'tokenizer.ggml.add_eos_token': false,
    'tokenizer.chat_template': source.chat,
  };
}
