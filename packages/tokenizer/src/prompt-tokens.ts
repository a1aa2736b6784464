/** The special tokens around what a model is asked to continue. */
import type { Tokenizer, Turn } from './tokenizer.ts';

/**
 * A plain prompt as `transformers` and llama.cpp encode it: behind a BOS token only where the tokenizer adds one. An
 * empty prompt without one is the EOS token, after which a new document begins.
 */
export function encodePrompt(tokenizer: Tokenizer, text: string): number[] {
  const tokens = tokenizer.encode(text);
  const first = tokenizer.begin ?? (tokens.length === 0 ? tokenizer.end : undefined);
  return first === undefined ? [...tokens] : [first, ...tokens];
}

/** The special tokens that end an answer to these turns, then the one that ends a document. */
export function stopTokensOf(tokenizer: Tokenizer, turns: readonly Turn[]): readonly number[] {
  const arrange = tokenizer.applyChatTemplate ?? tokenizer.arrange;
  const parts = arrange?.([...turns, { role: 'assistant', content: 'ok' }]) ?? [];
  const at = parts.findLastIndex(({ isLearned }) => isLearned);
  const isWord = (token: number): boolean => tokenizer.decode([token]).trim() !== '';
  const answer = [...(parts[at]?.tokens ?? [])];
  const stops = answer.slice(answer.findLastIndex(isWord) + 1).filter((token) => !tokenizer.isText(token));
  // A template may close its `{% generation %}` tag before the token that ends the turn.
  const next = at < 0 || stops.length > 0 ? [] : [...(parts[at + 1]?.tokens.slice(0, 1) ?? [])];
  const end = tokenizer.end === undefined ? [] : [tokenizer.end];
  return [...new Set([...stops, ...next.filter((token) => !tokenizer.isText(token)), ...end])];
}
