/** What a model is asked, and which replies count. */
import { readFileSync } from 'node:fs';

export interface Question {
  readonly prompt: string;
  readonly tokensMax: number;
  /** For whoever reads the replies. */
  readonly expected: string;
  accepts(reply: string): boolean;
}

export type Verdict = 'right' | 'wrong' | 'looping';

const replyTokens = 64;
const triviaTokens = 24;
/** A sentence that is written twice has little more than half. */
const distinctTrigramsMin = 0.6;

export const wordsIn = (text: string): readonly string[] =>
  text
    .normalize('NFKC')
    .toLowerCase()
    .match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];

/** As in SQuAD and MLQA: without case, punctuation, and English or Spanish articles. */
const normalized = (text: string): string =>
  ` ${wordsIn(text)
    .filter((word) => !/^(an?|the|el|las?|los|una?|un[ao]s)$/.test(word))
    .join(' ')} `;

export const questionOf = (prompt: string, answers: readonly string[]): Question => ({
  prompt,
  tokensMax: replyTokens,
  expected: answers.join(' | '),
  accepts: (reply) => answers.some((answer) => normalized(reply).includes(normalized(answer))),
});

function isLooping(reply: string): boolean {
  const words = wordsIn(reply);
  const trigrams = words.slice(2).map((_, at) => words.slice(at, at + 3).join(' '));
  return new Set(trigrams).size < distinctTrigramsMin * trigrams.length || /(\S{1,12})\1{11}/.test(reply);
}

export function verdictOf(question: Question, reply: string): Verdict {
  if (isLooping(reply)) return 'looping';
  return question.accepts(reply) ? 'right' : 'wrong';
}

/** A line is `PROMPT => PATTERN`, or `PROMPT => N of PATTERN` for N different matches. Patterns match whole words. */
function readGeneral(file: string, tokensMax: number): readonly Question[] {
  const lines = readFileSync(new URL(file, import.meta.url), 'utf8')
    .trim()
    .split(/\r?\n/);
  return lines.map((line) => {
    const [prompt = '', expected = ''] = line.split(' => ');
    const [, count = '1', words] = /^(?:(\d) of )?(.*)$/.exec(expected) ?? [];
    const pattern = new RegExp(`(?<!\\w)(?:${words})(?=(?:e?s)?(?!\\w))`, 'g');
    const accepts = (reply: string): boolean =>
      new Set(reply.toLowerCase().match(pattern)).size >= Number(count);
    return { prompt, tokensMax, expected, accepts };
  });
}

export const general: readonly Question[] = [
  ...readGeneral('general-questions.txt', triviaTokens),
  ...readGeneral('general-instructions.txt', replyTokens),
];
