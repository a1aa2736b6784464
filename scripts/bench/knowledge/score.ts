import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { OwnQuestion } from './jobs.ts';
import { general as generalSet, type Question, type Verdict, verdictOf } from './questions.ts';
import type { Replies } from './replies.ts';

export interface Score {
  readonly accuracy: number;
  readonly byPeer: readonly number[];
  readonly looping: number;
  readonly general: number;
  readonly generalLooping: number;
  readonly keptPercent: number;
  /** General questions that only the base model gets right. */
  readonly lost: number;
}

/** Prints the score, and writes every reply with its verdict to `path`.jsonl. */
export function score(
  own: readonly OwnQuestion[],
  replies: Replies,
  base: Replies,
  path: string,
  general: readonly Question[] = generalSet,
): Score {
  const judged = (questions: readonly Question[], verdict: Verdict, by = replies): readonly Question[] =>
    questions.filter((question) => verdictOf(question, by(question)) === verdict);
  const share = (questions: readonly Question[], verdict: Verdict): number =>
    judged(questions, verdict).length / questions.length;
  const lines = [...own, ...general].map((question) => {
    const { prompt, expected } = question;
    const reply = replies(question);
    const set = 'peer' in question ? `peer-${question.peer}` : 'general';
    return `${JSON.stringify({ set, verdict: verdictOf(question, reply), prompt, reply, expected })}\n`;
  });
  writeFileSync(`${path}.jsonl`, lines.join(''));
  const known = judged(general, 'right', base);
  const right = judged(general, 'right').length;
  console.log(
    `  ${basename(path)}: ${judged(own, 'right').length} of ${own.length}; general: ${right} of ${general.length}`,
  );
  return {
    accuracy: share(own, 'right'),
    byPeer: [...Map.groupBy(own, ({ peer }) => peer).values()].map((questions) => share(questions, 'right')),
    looping: share(own, 'looping'),
    general: right / general.length,
    generalLooping: share(general, 'looping'),
    keptPercent: (100 * right) / known.length,
    lost: known.length - judged(known, 'right').length,
  };
}
