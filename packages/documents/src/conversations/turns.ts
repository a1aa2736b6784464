/** What is learned of a conversation: its turns, and for models without a chat template its readable text. */
import type { Turn } from '@murmuration/tokenizer';
import { isEmpty, isKnownRole, type Said } from './messages.ts';

export interface Conversation {
  readonly text: string;
  /** Absent where no speaker is the assistant: then all of the text is learned. */
  readonly turns?: readonly Turn[];
  /** As in `TextPiece`: all messages, bad ones too, without the tools and the reasoning. */
  readonly identity?: string | undefined;
  /** As in `TextPiece`. */
  readonly sharesIdentity?: boolean;
  /** Whether it has a bad answer, which is masked or cut off. */
  readonly hasBadAnswer?: boolean;
}

/** A record with nothing to learn: its answers are bad, none is preferred, or it has none. */
export interface Dropped {
  readonly dropped: 'bad' | 'undecided' | 'unanswered' | 'incomplete';
}

function readable({ role, content, reasoning, toolCalls = [] }: Said): string {
  const said = [
    reasoning === undefined ? '' : `<think>${reasoning.trim()}</think>`,
    content.trim(),
    ...toolCalls.map((call) => JSON.stringify({ name: call.name, arguments: call.arguments })),
  ]
    .filter(Boolean)
    .join('\n');
  return role === undefined ? said : `${role}: ${said}`;
}

const turnOf = ({ isBad, isPrompt, identity: _, role = '', ...said }: Said): Turn => ({
  role,
  ...said,
  ...((isBad || isPrompt) && { isMasked: true }),
});

/** Budgets on disk have the hashes of these letters: with others, a record would get a new budget. */
const identityOf = (all: readonly Said[]): string =>
  all
    .filter(({ content, toolCalls }) => toolCalls || /\S/.test(content))
    .map(({ role, content, identity }) => identity ?? readable({ role, content }))
    .join('\n\n');

/**
 * The text is who speaks, a colon, what is said, and an empty line. All of it may be learned, so it lacks the bad
 * answers.
 */
export function conversationOf(all: readonly Said[], tools: readonly unknown[] = []): Conversation | Dropped {
  const hasBadAnswer = all.some(({ isBad }) => isBad);
  const isAmongPeople =
    !all.some(({ role }) => role === 'assistant') && !all.every(({ role }) => isKnownRole(role));
  const end = all.findLastIndex(
    ({ role, isBad, isPrompt }) => (isAmongPeople || role === 'assistant') && !isBad && !isPrompt,
  );
  if (end < 0) return { dropped: hasBadAnswer ? 'bad' : 'unanswered' };
  const said = hasBadAnswer ? all.slice(0, end + 1) : all;
  const paragraphs = said.filter((each) => !each.isBad && !isEmpty(each)).map(readable);
  if (tools.length > 0) paragraphs.unshift(`tools: ${JSON.stringify(tools)}`);
  const text = `${paragraphs.join('\n\n')}\n`;
  const isPlain =
    !hasBadAnswer &&
    tools.length === 0 &&
    !all.some((each) => each.reasoning ?? each.toolCalls ?? each.identity);
  const identity = isPlain ? undefined : identityOf(all);
  if (isAmongPeople || said.some(({ role }) => role === undefined)) return { text, hasBadAnswer };
  const turns = said.map((each, at) => turnOf(at === 0 && tools.length > 0 ? { ...each, tools } : each));
  const sharesIdentity = all.some((each) => each.role === 'user' && each.identity !== undefined);
  return { text, turns, identity, hasBadAnswer, ...(sharesIdentity && { sharesIdentity }) };
}
