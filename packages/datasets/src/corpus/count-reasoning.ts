import type { Tokenizer, Turn } from '@murmuration/tokenizer';

/** Answers with reasoning. It is lost if the chat template omits it, or if each prompt closes the thinking block. */
export interface ReasoningCount {
  readonly learned: number;
  readonly lost: number;
}

function reasoningOf({ role, isMasked, reasoning, content }: Turn): string {
  if (role !== 'assistant' || isMasked) return '';
  const inline = content.slice(0, Math.max(0, content.indexOf('</think>')));
  return (reasoning || inline.replace(/^\s*<think>/, '')).trim();
}

/** Returns `undefined` for a conversation without reasoning. */
export function countReasoning(
  turns: readonly Turn[],
  learnedText: string,
  tokenizer: Tokenizer,
): ReasoningCount | undefined {
  const all = turns.map(reasoningOf).filter(Boolean);
  if (all.length === 0) return undefined;
  const asked = turns.slice(0, turns.findLastIndex(({ role }) => role === 'user') + 1);
  const prompt = (asked.length > 0 && tokenizer.generationPrompt?.(asked)) || [];
  const isClosed = tokenizer.decode(prompt).trimEnd().endsWith('</think>');
  const normalized = (text: string): string => tokenizer.decode(tokenizer.encode(text)).trim();
  const isLearned = (text: string): boolean =>
    learnedText.includes(text) || learnedText.includes(normalized(text));
  const learned = isClosed ? 0 : all.filter(isLearned).length;
  return { learned, lost: all.length - learned };
}
