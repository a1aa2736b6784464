/** The peers' data, and the questions about it. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promptOf, statementOf } from '../facts/facts.ts';
import { friendCount, writeData } from '../facts/job.ts';
import { type Question, questionOf } from './questions.ts';
import type { Passage } from './search.ts';

export interface OwnQuestion extends Question {
  readonly peer: number;
  /** The text that has the answer. */
  readonly passage: string;
}

export interface Job {
  /** Each peer's `--data`, the founder's first. */
  readonly data: readonly string[];
  /** The peers that train beside the founder, turn by turn. */
  readonly turns: readonly (readonly number[])[];
  readonly questions: readonly OwnQuestion[];
  /** Of all peers, if they have documents. */
  readonly passages?: readonly Passage[];
  /** The files of each turn. */
  readonly peft: { readonly turns: readonly (readonly string[])[]; readonly epochs: number };
}

interface Article {
  readonly title: string;
  readonly paragraphs: readonly {
    readonly context: string;
    readonly qas: readonly {
      readonly question: string;
      readonly answers: readonly { readonly text: string }[];
    }[];
  }[];
}

export const together: Job['turns'] = [[1, 2]];

export function writeChats(directory: string, seed: string, turns: Job['turns'], epochs: number): Job {
  const friends = 1 + turns.flat().length;
  const { files, asked } = writeData(directory, {
    seed,
    friends,
    facts: 4,
    samples: 32,
    form: 'conversations',
  });
  const questions = asked.flatMap((facts, peer) =>
    facts.map((fact) => ({
      ...questionOf(promptOf(fact, 'conversations'), [fact.value]),
      peer,
      passage: facts.map(statementOf).join(' '),
    })),
  );
  const pooled = turns.map((peers) => [0, ...peers].map((peer) => files[peer] as string));
  return { data: files, turns, questions, peft: { turns: pooled, epochs } };
}

/** `numbers` count from 0, with commas between them. */
export function readArticles(
  file: string | URL = new URL('pages.json', import.meta.url),
  numbers?: string,
): readonly Article[] {
  const { data } = JSON.parse(readFileSync(file, 'utf8').trim());
  if (!Array.isArray(data))
    throw new Error(`--squad: expected SQuAD's format, but ${file} has no list "data"`);
  const articles = numbers?.split(',').map((number) => data[Number.parseInt(number, 10)]) ?? data;
  if (articles.length < friendCount || articles.includes(undefined))
    throw new Error(`--articles: expected at least ${friendCount} numbers from 0 to ${data.length - 1}`);
  return articles;
}

export function writeDocuments(directory: string, articles: readonly Article[], epochs: number): Job {
  const data = Array.from({ length: friendCount }, (_, peer) => join(directory, `notes-${peer}`));
  for (const folder of data) mkdirSync(folder, { recursive: true });
  const passages: Passage[] = [];
  const questions: OwnQuestion[] = [];
  for (const [at, article] of articles.entries()) {
    const peer = at % friendCount;
    const title = article.title.replaceAll('_', ' ');
    const page = [`# ${title}`];
    for (const { context, qas } of article.paragraphs) {
      const passage = context.trim().replace(/\s+/g, ' ');
      page.push(passage);
      passages.push({ title, text: passage });
      for (const { question, answers } of qas) {
        const asked = questionOf(
          `${title}: ${question.trim()}`,
          answers.map(({ text }) => text),
        );
        if (answers.length > 0 && !asked.accepts(asked.prompt)) questions.push({ ...asked, peer, passage });
      }
    }
    writeFileSync(join(data[peer] as string, `page-${at}.md`), `${page.join('\n\n')}\n`);
  }
  const pooled = join(directory, 'pooled.txt');
  writeFileSync(pooled, passages.map(({ title, text }) => `${title}: ${text}`).join('\n'));
  return { data, turns: together, questions, passages, peft: { turns: [[pooled]], epochs } };
}
