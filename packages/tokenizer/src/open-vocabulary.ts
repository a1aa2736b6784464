import { readDecoder } from './decoders.ts';
import { createEncoder, type Encoder } from './encoder.ts';
import { type ParsedFile, parseFile } from './parsed-file.ts';
import type { TokenTexts } from './tokenizer-json.ts';

/** What a tokenizer has of its `tokenizer.json` alone. */
export interface Vocabulary {
  readonly encoder: Encoder;
  readonly texts: TokenTexts;
  readonly special: ReadonlyMap<number, string>;
  readonly decode: ReturnType<typeof readDecoder>;
}

const vocabularies = new WeakMap<ParsedFile, Vocabulary>();

export function openVocabulary(file: Uint8Array): Vocabulary {
  const parsed = parseFile(file);
  const known = vocabularies.get(parsed);
  if (known) return known;
  const { json, texts } = parsed;
  const special = (json.added_tokens ?? []).filter((token) => token.special);
  const opened = {
    encoder: createEncoder(json),
    texts,
    special: new Map(special.map(({ id, content }) => [id, content])),
    decode: json.decoder ? readDecoder(json.decoder) : (tokens: readonly string[]) => [tokens.join(' ')],
  };
  vocabularies.set(parsed, opened);
  return opened;
}
