import type { TokenizerInit } from '../open-tokenizer.ts';
import { listTokens, parseTokenizerJson } from '../tokenizer-json.ts';
import { splitChat } from './model-files.ts';
import { readSpecialTokens, type SpecialTokens } from './special-tokens.ts';

/** The files of a folder that `readTokenizerFiles` and `transformers` read the same tokenizer from, by their names. */
export function filesOfTokenizer({
  file,
  begin,
  end,
  chat,
  specialTokens,
}: TokenizerInit & { readonly specialTokens?: SpecialTokens }): Readonly<Record<string, Uint8Array>> {
  const tokens = listTokens(parseTokenizerJson(file));
  const { template, tokens: used } = splitChat(chat ?? '');
  const named: Readonly<Record<string, unknown>> = {
    ...(end !== undefined && { eos_token: tokens[end] }),
    ...readSpecialTokens({ ...specialTokens, ...used }, tokens),
    ...(begin !== undefined && { bos_token: tokens[begin] }),
  };
  const namesAll = Object.entries(used).every(([name, text]) => (named[name] ?? '') === text);
  const settings = {
    tokenizer_class: 'PreTrainedTokenizerFast',
    add_bos_token: begin !== undefined,
    ...named,
    ...(chat !== undefined && { chat_template: namesAll ? template : chat }),
  };
  return {
    'tokenizer.json': file,
    'tokenizer_config.json': new TextEncoder().encode(`${JSON.stringify(settings, undefined, 2)}\n`),
  };
}
