import * as library from '@huggingface/tokenizers';

/** As a `tokenizer.json` writes what is searched: a text, or a pattern of Oniguruma. */
export type PatternSettings = { readonly String: string } | { readonly Regex: string };

/** The library has it, but its types do not name it where Node resolves them. */
const { SplitPreTokenizer } = library as unknown as {
  readonly SplitPreTokenizer: new (settings: {
    readonly pattern: PatternSettings;
  }) => { readonly pattern: RegExp | null };
};

/** The same as a pattern of JavaScript, global. */
export function readPattern(settings: PatternSettings): RegExp {
  const { pattern } = new SplitPreTokenizer({ pattern: settings });
  if (!pattern) throw new Error(`expected a String or a Regex, got ${JSON.stringify(settings)}`);
  return pattern;
}

/** What `Replace` does, as a normalizer or a decoder. */
export function readReplace({
  pattern,
  content,
}: Readonly<Record<string, unknown>>): (text: string) => string {
  const searched = pattern as PatternSettings;
  const wanted = 'String' in searched ? searched.String : readPattern(searched);
  return (text) => text.replaceAll(wanted, () => content as string);
}
