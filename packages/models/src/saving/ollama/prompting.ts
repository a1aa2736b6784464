/** Ollama's tokenizers add to a prompt what the GGUF file asks for, so that file and the template must fit together. */
import type { TokenizerSource } from '@murmuration/tokenizer';
import { jsonOf } from '../gguf/tokenizer-values.ts';
import { type ChatLayout, chatLayoutOf } from './chat-layout.ts';

export interface Prompting {
  readonly tokenizer: TokenizerSource;
  readonly layout: ChatLayout;
}

/** Changes the texts with which a prompt can start. */
const withStarts = (layout: ChatLayout, change: (start: string) => string): ChatLayout => ({
  ...layout,
  opening: change(layout.opening),
  system: layout.system && { ...layout.system, before: change(layout.system.before) },
});

/**
 * llama.cpp puts a space behind every special token, or nowhere. Where a tokenizer wants one only at the start of a text,
 * the template writes it.
 */
function withOwnSpace({ tokenizer, layout }: Prompting): Prompting {
  const json = jsonOf(tokenizer);
  const steps = JSON.stringify(json.pre_tokenizer ?? null);
  const never = steps.replace('"prepend_scheme":"first"', '"prepend_scheme":"never"');
  if (never === steps) return { tokenizer, layout };
  const file = new TextEncoder().encode(JSON.stringify({ ...json, pre_tokenizer: JSON.parse(never) }));
  const unspaced = [' ', ...(json.added_tokens ?? []).map(({ content }) => content)];
  const spaced = (start: string): string =>
    unspaced.some((text) => start.startsWith(text)) ? start : ` ${start}`;
  return { tokenizer: { ...tokenizer, file }, layout: withStarts(layout, spaced) };
}

/** Ollama puts the BOS token before every prompt, or before none. A chat has it only where its template does. */
function withOneBegin({ tokenizer, layout }: Prompting, texts: readonly string[]): Prompting {
  const { begin, ...withoutBegin } = tokenizer;
  const mark = texts[begin ?? -1];
  if (mark === undefined) return { tokenizer, layout };
  const { opening, system } = layout;
  return [opening, system?.before ?? opening].every((start) => start.startsWith(mark))
    ? { tokenizer, layout: withStarts(layout, (start) => start.slice(mark.length)) }
    : { tokenizer: withoutBegin, layout };
}

/** Throws as `chatLayoutOf`. */
export const promptingOf = (tokenizer: TokenizerSource, texts: readonly string[]): Prompting =>
  withOneBegin(withOwnSpace({ tokenizer, layout: chatLayoutOf(tokenizer, texts) }), texts);
