import { listTokens, parseTokenizerJson, type TokenizerJson, type TokenTexts } from './tokenizer-json.ts';

export interface ParsedFile {
  readonly json: TokenizerJson;
  readonly texts: TokenTexts;
}

/** The garbage collector may take this, unless a holder has it. */
let latest: WeakRef<ParsedFile & { readonly file: Uint8Array }> | undefined;

const holders = new Set<ParsedFile[]>();

/** For work that opens the same tokenizer many times, as planning a run does. */
export function keepingTokenizer<Result>(work: () => Promise<Result>): Promise<Result> {
  const held: ParsedFile[] = [];
  holders.add(held);
  return work().finally(() => holders.delete(held));
}

/** Parses a `tokenizer.json`. Throws `TokenizerError` `bad-tokenizer`. */
export function parseFile(file: Uint8Array): ParsedFile {
  const known = latest?.deref();
  if (known && Buffer.compare(known.file, file) === 0) return known;
  const json = parseTokenizerJson(file);
  const parsed = { file: new Uint8Array(file), json, texts: listTokens(json) };
  latest = new WeakRef(parsed);
  for (const held of holders) held[0] = parsed;
  return parsed;
}
