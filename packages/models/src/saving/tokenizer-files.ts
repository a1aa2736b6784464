import { filesOfTokenizer, openTokenizer, stopTokensOf, type TokenizerSource } from '@murmuration/tokenizer';

type Json = Readonly<Record<string, unknown>>;

/** A JSON file as people read it. */
export const jsonFile = (value: unknown): Uint8Array =>
  new TextEncoder().encode(`${JSON.stringify(value, undefined, 2)}\n`);
const toJson = (bytes: Uint8Array | undefined): Json => JSON.parse(new TextDecoder().decode(bytes));

/** What puts a token before each text, in a `tokenizer.json`. */
const putsBefore = (id: number, token: unknown): Json => {
  const mark = (type: number): Json => ({ SpecialToken: { id: token, type_id: type } });
  const text = (name: string, type: number): Json => ({ Sequence: { id: name, type_id: type } });
  return {
    type: 'TemplateProcessing',
    single: [mark(0), text('A', 0)],
    pair: [mark(0), text('A', 0), mark(1), text('B', 1)],
    special_tokens: { [String(token)]: { id: token, ids: [id], tokens: [token] } },
  };
};

/**
 * The files of a tokenizer, by name. Programs besides `transformers` put only those tokens before a text that
 * `tokenizer.json` itself names.
 */
export function tokenizerFiles(source: TokenizerSource): Readonly<Record<string, Uint8Array>> {
  const { 'tokenizer_config.json': config, ...files } = filesOfTokenizer(source);
  const settings = toJson(config);
  const json = toJson(source.file);
  const kind = (json.post_processor as Json | null | undefined)?.type ?? 'ByteLevel';
  const lacksBegin = source.begin !== undefined && kind === 'ByteLevel';
  return {
    ...files,
    ...(lacksBegin && {
      'tokenizer.json': new TextEncoder().encode(
        JSON.stringify({ ...json, post_processor: putsBefore(source.begin, settings.bos_token) }),
      ),
    }),
    // Some releases of transformers otherwise drop spaces before signs.
    'tokenizer_config.json': jsonFile({ ...settings, clean_up_tokenization_spaces: false }),
  };
}

/** Tokens by which a model ends what it writes: a text, and an answer. */
export const endsOf = (source: TokenizerSource): readonly number[] =>
  stopTokensOf(openTokenizer(source), [{ role: 'user', content: 'hello' }]);

/** The settings that `tokenizerFiles` writes into `tokenizer_config.json`. */
export const tokenizerSettings = (source: TokenizerSource): Json =>
  toJson(filesOfTokenizer(source)['tokenizer_config.json']);

/**
 * The files of a classifier's tokenizer, by name. They have no `add_bos_token`, for which `transformers` would replace
 * the template that puts the special tokens around a text. `context` is the length at which training truncated.
 */
export function classifierTokenizerFiles(
  { file, vocabulary, specialTokens = {} }: TokenizerSource,
  context: number | undefined,
): Readonly<Record<string, Uint8Array>> {
  const { add_bos_token: _, ...named } = tokenizerSettings({ file, vocabulary, specialTokens });
  const settings = {
    ...named,
    model_max_length: context,
    model_input_names: ['input_ids', 'attention_mask'],
  };
  return { 'tokenizer.json': file, 'tokenizer_config.json': jsonFile(settings) };
}
