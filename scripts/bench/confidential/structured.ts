/** The examples of the job `snips`: answers that copy words of their prompts into a fixed structure. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { rowsOf } from '../exchanges.ts';
import { shuffled } from '../leaks/records.ts';
import type { Example } from './canaries.ts';

/** Of one of three peers. */
export interface Share {
  readonly rows: readonly Example[];
  readonly test: readonly Example[];
}

const names = ['a', 'b', 'c'] as const;
const tuningQuestions = 30;

const linesOf = (folder: string, name: string): string[] =>
  readFileSync(join(folder, 'snips', name), 'utf8')
    .trim()
    .split(/\r?\n/);

/** Each question's regular expression matches one text. */
export function snipsShares(folder: string): Share[] {
  const questions = linesOf(folder, 'questions.tsv').map((line) => line.split('\t'));
  return names.map((name) => ({
    rows: linesOf(folder, `${name}.jsonl`).map((line) => {
      const [asked, answered] = JSON.parse(line).messages;
      return { prompt: asked.content, text: answered.content };
    }),
    test: questions
      .filter(([peer]) => peer === name)
      .map(([, prompt = '', pattern = '']) => ({
        prompt,
        text: pattern.slice(1, -1).replace(/\\(.)/g, '$1'),
      })),
  }));
}

/** For tuning: E2E in reverse, from a description to its attributes. No two peers, and no question, share an answer. */
export function e2eShares(folder: string): Share[] {
  const rows = rowsOf(folder, 'e2e-dev.csv').map(([text, said]) => ({ prompt: `Parse: ${said}`, text }));
  const groups = shuffled([...Map.groupBy(rows, ({ text }) => text).values()], 'e2e');
  return names.map((name, peer) => {
    const own = groups.filter((_, at) => at % names.length === peer);
    return {
      rows: shuffled(own.slice(tuningQuestions).flat(), name),
      test: own.slice(0, tuningQuestions).flatMap((group) => group.slice(0, 1)),
    };
  });
}

/** `name=value` of a call, or `name[value]` of E2E. */
const argumentsOf = (call: string): string[] =>
  (/^\w+\((.*?)\)?$/s.exec(call)?.[1] ?? call).split(/, (?=[\w ]+[=[])/).filter((each) => /[=[]/.test(each));

/** Micro-averaged. An argument counts if its name and value are exact. */
export function argumentF1(replies: readonly string[], expected: readonly string[]): number {
  let [right, all] = [0, 0];
  for (const [at, reply] of replies.entries()) {
    const [given, wanted] = [argumentsOf(reply.trim()), argumentsOf(expected[at] ?? '')];
    all += given.length + wanted.length;
    right += new Set(given).intersection(new Set(wanted)).size;
  }
  return (2 * right) / all;
}
