import type { Tokenizer, Turn } from '@murmuration/tokenizer';

type Arrange = Tokenizer['arrange'];

/** A template may leave out calls and their results, and what remains of them must not be learned. */
const isPlain = ({ role, isMasked, toolCalls }: Turn): boolean =>
  !isMasked && !toolCalls?.length && role !== 'tool';

const learningPrompts = (arrange: Arrange): Arrange =>
  arrange &&
  ((turns) => {
    const parts = arrange(turns);
    const end = turns.every(isPlain) ? parts.findLastIndex(({ isLearned }) => isLearned) : 0;
    return parts.map((part, at) => (at < end ? { ...part, isLearned: true } : part));
  });

/** The loss then covers all turns of a conversation, unless it has a masked answer or a tool call. */
export const withLearnedPrompts = (tokenizer: Tokenizer): Tokenizer => ({
  ...tokenizer,
  arrange: learningPrompts(tokenizer.arrange),
  applyChatTemplate: learningPrompts(tokenizer.applyChatTemplate),
});
