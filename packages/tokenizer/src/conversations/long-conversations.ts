/** `findAnswers` renders a conversation once for each answer. A few exchanges at a time, the cost stays linear. */

import { exchangesAtOnce } from '../defaults.ts';
import type { Turn } from '../tokenizer.ts';
import { type Answer, attempt, findAnswers, type Written } from './answers.ts';

/**
 * The answers of `findAnswers`. Each group of exchanges is rendered with the system prompt and a neighbour on both sides.
 * Where that gives another text than the whole has, as with a template that numbers turns, the whole is searched.
 */
export function findAnswersInGroups(written: Written): readonly Answer[] {
  const { turns, text } = written;
  const starts = turns.flatMap(({ role }, at) =>
    role === 'user' && turns[at - 1]?.role !== role ? [at] : [],
  );
  if (starts.length <= 2 * exchangesAtOnce) return findAnswers(written);
  const head = turns.slice(0, starts[0]);
  const tools = turns[0]?.tools;
  const answers: Answer[] = [];
  for (let group = 0; group < starts.length; group += exchangesAtOnce) {
    const first = starts[Math.max(0, group - 1)] as number;
    const end = starts[group + exchangesAtOnce] ?? turns.length;
    const some = [...head, ...turns.slice(first, starts[group + exchangesAtOnce + 1])];
    if (tools) some[0] = { ...(some[0] as Turn), tools };
    const someText = attempt(written, some, false);
    if (someText === undefined) return findAnswers(written);

    const last = answers.at(-1);
    const found = findAnswers({ ...written, turns: some, text: someText })
      .map((answer) => ({ ...answer, turn: answer.turn + first - head.length }))
      .filter(({ turn }) => turn < end);
    const anchor = last ? found.find(({ turn }) => turn === last.turn)?.to : 0;
    const done = last?.to ?? 0;
    if (anchor === undefined || !text.startsWith(someText.slice(anchor, found.at(-1)?.to ?? 0), done))
      return findAnswers(written);
    for (const { turn, from, to } of found)
      if (from >= anchor) answers.push({ turn, from: from + done - anchor, to: to + done - anchor });
  }
  return answers;
}
