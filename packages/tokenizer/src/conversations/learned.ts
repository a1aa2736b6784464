/** Which characters of a conversation are learned. */
import type { Span, Written } from './answers.ts';
import { generationEnd, generationStart } from './guard.ts';
import { findAnswersInGroups } from './long-conversations.ts';
import type { ToolSupport } from './messages.ts';

const tagged = new RegExp(`${generationStart}[^${generationEnd}]*${generationEnd}`, 'g');

/**
 * The answers, or what the template puts between `{% generation %}` tags; without answers that the data mask, and without
 * those that would teach something wrong since the template leaves out a part of the conversation.
 *
 * @param marked The text with the marks of those tags.
 */
export function findLearned(
  written: Written,
  marked: string,
  support: Pick<ToolSupport, 'writesCalls' | 'writesResults'>,
): readonly Span[] {
  const { turns, text } = written;
  const lostResult = support.writesResults ? -1 : turns.findIndex(({ role }) => role === 'tool');
  const isLearned = (at: number): boolean => {
    const { isMasked, content = '', reasoning, toolCalls } = turns[at] ?? {};
    if (isMasked || (lostResult >= 0 && at > lostResult)) return false;
    if (toolCalls?.length) return support.writesCalls;
    return content.trim() !== '' || !reasoning || text.includes(reasoning.trim());
  };
  if (marked === text) return findAnswersInGroups(written).filter(({ turn }) => isLearned(turn));

  const spans = Array.from(marked.matchAll(tagged), ({ index, 0: { length } }, before) => ({
    from: index - 2 * before,
    to: index - 2 * before + length - 2,
  }));
  const answerTurns = turns.flatMap(({ role }, at) => (role === 'assistant' ? [at] : []));
  if (answerTurns.every(isLearned)) return spans;
  if (answerTurns.length === spans.length)
    return spans.filter((_, at) => isLearned(answerTurns[at] as number));
  const answers = findAnswersInGroups(written);
  return spans.filter(({ from, to }) => {
    const inside = answers.filter((answer) => answer.from < to && from < answer.to);
    return inside.length > 0 && inside.every(({ turn }) => isLearned(turn));
  });
}
