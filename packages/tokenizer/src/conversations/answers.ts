import type { Turn } from '../tokenizer.ts';
import { probeMark } from './guard.ts';
import type { RenderTurns } from './messages.ts';

export interface Written {
  readonly turns: readonly Turn[];
  /** All turns, as the template writes them. */
  readonly text: string;
  readonly render: RenderTurns;
  /** The texts of special tokens. */
  readonly special: readonly string[];
}

/** Characters of a text. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

export interface Answer extends Span {
  /** The index of its turn. */
  readonly turn: number;
}

/**
 * Where the assistant's answers stand, with reasoning, tool calls and the token that ends each. An answer begins where
 * the generation prompt ends. Some templates write a turn differently once others follow (Qwen3 drops earlier reasoning,
 * Mistral moves the system prompt): there an answer is found by changing it and comparing the texts.
 */
export function findAnswers(written: Written): readonly Answer[] {
  const { turns, text, special } = written;
  const answers: Answer[] = [];
  for (const [turn, { role }] of turns.entries()) {
    if (role !== 'assistant') continue;
    const done = answers.at(-1)?.to ?? 0;
    const leadsText = (start: string | undefined): start is string =>
      start !== undefined && start.length >= done && text.startsWith(start);
    const prompt = attempt(written, turns.slice(0, turn), true);
    const whole = turn === turns.length - 1 ? text : attempt(written, turns.slice(0, turn + 1), false);
    const from = leadsText(prompt) ? prompt.length : startByChange(written, turn, prompt ?? '', done);
    if (from === undefined) continue;
    const to = leadsText(whole)
      ? lastEnd(text, from, whole.length, special)
      : endByChange(written, turn, from);
    if (to > from) answers.push({ turn, from, to });
  }
  return answers;
}

/** Nothing where the template refuses. */
export function attempt(
  { render }: Written,
  turns: readonly Turn[],
  asksForAnswer: boolean,
): string | undefined {
  try {
    return render(turns, asksForAnswer);
  } catch {
    return undefined;
  }
}

/** The text with one turn changed; nothing where the template does not show the change. */
function changedText(written: Written, at: number, change: (turn: Turn) => Turn): string | undefined {
  const text = attempt(written, written.turns.with(at, change(written.turns[at] as Turn)), false);
  return text === written.text ? undefined : text;
}

function commonLength(one: string, other: string, side: 'start' | 'end'): number {
  const most = Math.min(one.length, other.length);
  const index = (length: number): number => (side === 'start' ? length : -1 - length);
  let length = 0;
  while (length < most && one.at(index(length)) === other.at(index(length))) length++;
  return length;
}

const markStart = (text: string): string => text.replace(/\S/, `${probeMark}$&`);

/** Behind the header of the answer: that is as much of the prompt's end, from its last special token on, as the text has. */
function startByChange(written: Written, at: number, prompt: string, done: number): number | undefined {
  const { text, special } = written;
  const changed = changedText(written, at, (turn) => ({
    ...turn,
    // Reasoning that is part of the content may be dropped, with the first mark.
    content: markStart(turn.content).replace(/(?<=<\/think>\s*)\S/, `${probeMark}$&`),
    ...(turn.reasoning && { reasoning: markStart(turn.reasoning) }),
    ...(turn.toolCalls && { toolCalls: turn.toolCalls.map((call) => ({ ...call, name: probeMark })) }),
  }));
  if (changed === undefined) return undefined;
  const said = Math.max(done, commonLength(text, changed, 'start'));
  const headerAt = special.reduce((last, token) => Math.max(last, prompt.lastIndexOf(token)), -1);
  const token = headerAt < 0 ? undefined : special.find((each) => prompt.startsWith(each, headerAt));
  const found = token === undefined ? -1 : text.lastIndexOf(token, said - token.length);
  if (found < done) return said;
  const header = prompt.slice(headerAt);
  const length = commonLength(header, text.slice(found, said), 'start');
  // Without a special token of its own, the header also has the question: a difference in that says nothing.
  return length < header.length && header.includes(written.turns[at - 1]?.content.trim() || probeMark)
    ? said
    : found + length;
}

/** Behind the first special token that follows all that the turn says, and never inside the next turn. */
function endByChange(written: Written, at: number, from: number): number {
  const { text, special } = written;
  const changed = changedText(written, at, (turn) => ({
    ...turn,
    content: turn.content.trim() === '' && turn.toolCalls ? turn.content : turn.content.trimEnd() + probeMark,
    ...(turn.toolCalls && {
      toolCalls: turn.toolCalls.map((call) => ({
        ...call,
        arguments: { [probeMark]: 0 },
        argumentsJson: probeMark,
      })),
    }),
  }));
  if (changed === undefined) return from;
  const said = Math.max(from, text.length - commonLength(text, changed, 'end'));
  const end = firstEnd(text, said, special);
  const next = changedText(written, at + 1, (turn) => ({ ...turn, content: markStart(turn.content) }));
  const nextAt = next === undefined ? end : commonLength(text, next, 'start');
  return nextAt >= end ? end : Math.min(said, nextAt);
}

/** Where the next special token ends, or here if there is none. */
function firstEnd(text: string, from: number, special: readonly string[]): number {
  const ends = special.flatMap((token) => {
    const at = text.indexOf(token, from);
    return at < 0 ? [] : [{ at, end: at + token.length }];
  });
  return ends.reduce((first, next) => (next.at < first.at ? next : first), { at: Infinity, end: from }).end;
}

/** Where the last special token between two places ends, or the second place if there is none. */
function lastEnd(text: string, from: number, to: number, special: readonly string[]): number {
  const turn = text.slice(from, to);
  const end = special.reduce((last, token) => {
    const at = turn.lastIndexOf(token);
    return at < 0 ? last : Math.max(last, at + token.length);
  }, 0);
  return end === 0 ? to : from + end;
}
