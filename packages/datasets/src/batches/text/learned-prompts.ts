import type { Tokenizer, Turn } from '@murmuration/tokenizer';

/** A template may leave out calls and their results, and what remains of them must not be learned. */
const isPlain = ({ role, isMasked, toolCalls }: Turn): boolean =>
  !isMasked && !toolCalls?.length && role !== 'tool';

/** The loss then covers all turns of a conversation, unless it has a masked answer or a tool call. */
export function withLearnedPrompts(tokenizer: Tokenizer): Tokenizer {
  const { applyChatTemplate } = tokenizer;
  if (!applyChatTemplate) return tokenizer;
  return {
    ...tokenizer,
    applyChatTemplate(turns) {
      const parts = applyChatTemplate(turns);
      const end = turns.every(isPlain) ? parts.findLastIndex(({ isLearned }) => isLearned) : 0;
      return parts.map((part, at) => (at < end ? { ...part, isLearned: true } : part));
    },
  };
}
