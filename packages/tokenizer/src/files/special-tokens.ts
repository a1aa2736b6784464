/** The roles that a model's files give to tokens. Training needs none of them; exports keep them. */
import { textOf } from './model-files.ts';

const names = [
  'bos_token',
  'eos_token',
  'unk_token',
  'pad_token',
  'sep_token',
  'cls_token',
  'mask_token',
] as const;

/** Texts of tokens, by the keys of `tokenizer_config.json`. */
export type SpecialTokens = { readonly [Name in (typeof names)[number]]?: string } & {
  readonly additional_special_tokens?: readonly string[];
};

/** Where a graph's metadata has them, as JSON. */
export const specialTokensKey = 'murmuration.special_tokens';

/** Metadata for the graph of a run with this tokenizer. */
export const specialTokensMetadata = (
  source: { readonly specialTokens?: SpecialTokens } | undefined,
): Readonly<Record<string, string>> =>
  source?.specialTokens ? { [specialTokensKey]: JSON.stringify(source.specialTokens) } : {};

/** Those that `settings` name and the vocabulary has: `transformers` would add any other beyond the embedding. */
export function readSpecialTokens(
  settings: Readonly<Record<string, unknown>>,
  vocabulary: readonly (string | undefined)[],
): SpecialTokens {
  const known = new Set(vocabulary);
  const knownText = (token: unknown): string[] => {
    const text = textOf(token);
    return text !== undefined && known.has(text) ? [text] : [];
  };
  // transformers 5 saves the list under the second name.
  const additional = [settings.additional_special_tokens, settings.extra_special_tokens]
    .filter((list) => Array.isArray(list))
    .flat()
    .flatMap(knownText);
  return {
    ...Object.fromEntries(names.flatMap((name) => knownText(settings[name]).map((text) => [name, text]))),
    ...(additional.length > 0 && { additional_special_tokens: [...new Set(additional)] }),
  };
}
