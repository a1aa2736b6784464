import type { AddedToken } from './added-tokens.ts';
import type { DecoderSettings } from './decoders.ts';
import { TokenizerError } from './errors.ts';
import type { ModelSettings } from './models/read-model.ts';
import type { NormalizerSettings } from './normalizing/normalizers.ts';
import type { PreTokenizerSettings } from './splitting/splitter.ts';

/** What a `tokenizer.json` says, as far as text is concerned. */
export interface TokenizerJson {
  readonly added_tokens?: readonly AddedToken[];
  readonly normalizer?: NormalizerSettings | null;
  readonly pre_tokenizer?: PreTokenizerSettings | null;
  readonly decoder?: DecoderSettings | null;
  readonly post_processor?: unknown;
  readonly model: ModelSettings;
}

/** Reads JSON in UTF-8 or UTF-16, as editors write it. */
export const parseJson = (file: Uint8Array): unknown => JSON.parse(decodeText(file));

/** The same text in UTF-8, without a mark of the byte order. */
export const toUtf8 = (file: Uint8Array): Uint8Array => new TextEncoder().encode(decodeText(file));

function decodeText(file: Uint8Array): string {
  const [first, second] = file;
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && second !== 0);
  return new TextDecoder(isLittle ? 'utf-16le' : isBig ? 'utf-16be' : 'utf-8').decode(file);
}

export function parseTokenizerJson(file: Uint8Array): TokenizerJson {
  let json: Partial<TokenizerJson> | null;
  try {
    json = parseJson(file) as typeof json;
  } catch (cause) {
    throw new TokenizerError(
      'The file is not a tokenizer.json: it is not valid JSON.',
      { code: 'bad-tokenizer' },
      { cause },
    );
  }
  if (typeof json?.model === 'object' && typeof json.model?.vocab === 'object') return json as TokenizerJson;
  throw new TokenizerError('The file is not a tokenizer.json: it has no "model" with a "vocab".', {
    code: 'bad-tokenizer',
  });
}

/** The text of each token, added ones included, by its id. */
export function listTokens({ model: { vocab }, added_tokens: added = [] }: TokenizerJson): TokenTexts {
  const texts: (string | undefined)[] = Array.isArray(vocab) ? vocab.map(([text]) => text) : [];
  if (!Array.isArray(vocab))
    for (const text of Object.keys(vocab)) texts[(vocab as Record<string, number>)[text] as number] = text;
  for (const { id, content } of added) texts[id] = content;
  return texts;
}

/** `undefined` where no token has the id. */
export type TokenTexts = readonly (string | undefined)[];
