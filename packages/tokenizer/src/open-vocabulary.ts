import { readDecoder } from './decoders.ts';
import { createEncoder, type Encoder } from './encoder.ts';
import { listTokens, parseTokenizerJson, type TokenTexts } from './tokenizer-json.ts';

/** What a tokenizer has of its `tokenizer.json` alone. */
export interface Vocabulary {
  readonly encoder: Encoder;
  readonly texts: TokenTexts;
  readonly special: ReadonlyMap<number, string>;
  readonly decode: ReturnType<typeof readDecoder>;
}

/** Creating a run opens the same file five times. The garbage collector may take this. */
let latest: WeakRef<Vocabulary & { readonly file: Uint8Array }> | undefined;

function isSame(a: Uint8Array, b: Uint8Array): boolean {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at === a.length && at === b.length;
}

export function openVocabulary(file: Uint8Array): Vocabulary {
  const known = latest?.deref();
  if (known && isSame(known.file, file)) return known;
  const json = parseTokenizerJson(file);
  const special = (json.added_tokens ?? []).filter((token) => token.special);
  const opened = {
    file: new Uint8Array(file),
    encoder: createEncoder(json),
    texts: listTokens(json),
    special: new Map(special.map(({ id, content }) => [id, content])),
    decode: json.decoder ? readDecoder(json.decoder) : (tokens: readonly string[]) => [tokens.join(' ')],
  };
  latest = new WeakRef(opened);
  return opened;
}
