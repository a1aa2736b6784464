import { filesOfTokenizer, type TokenizerSource } from '@murmuration/tokenizer';

/**
 * The files of a classifier's tokenizer, by name. They have no `add_bos_token`, for which `transformers` would replace
 * the template that puts the special tokens around a text. `context` is the length at which training truncated.
 */
export function classifierTokenizerFiles(
  { file, specialTokens = {} }: TokenizerSource,
  context: number | undefined,
): Readonly<Record<string, Uint8Array>> {
  const usual = filesOfTokenizer({ file, specialTokens })['tokenizer_config.json'];
  const { add_bos_token: _, ...named } = JSON.parse(new TextDecoder().decode(usual));
  const settings = {
    ...named,
    model_max_length: context,
    model_input_names: ['input_ids', 'attention_mask'],
  };
  return {
    'tokenizer.json': file,
    'tokenizer_config.json': new TextEncoder().encode(`${JSON.stringify(settings, undefined, 2)}\n`),
  };
}
