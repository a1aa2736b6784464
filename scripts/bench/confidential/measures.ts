/** What is measured of a side's model. */
import { join } from 'node:path';
import { general } from '../knowledge/questions.ts';
import type { Replies } from '../knowledge/replies.ts';
import { score } from '../knowledge/score.ts';
import { auc } from '../leaks/auc.ts';
import type { Example } from './canaries.ts';
import { type Extraction, extract } from './extraction.ts';
import type { Job } from './jobs.ts';
import type { Scorer } from './scorer.ts';
import { argumentF1 } from './structured.ts';

export interface Scores {
  /** In the job's metric. */
  readonly score?: number;
  readonly byGroup?: Readonly<Record<string, number>>;
  readonly keptPercent?: number;
  readonly lost?: number;
  readonly extraction?: Extraction;
  readonly auc?: number;
}

interface Subject {
  readonly job: Job;
  readonly model: Scorer;
  readonly base: Scorer;
  readonly directory: string;
}

export type Measure = 'task' | 'general' | 'canaries' | 'membership';

export const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

export async function accuracy(model: Scorer, examples: readonly Example[]): Promise<number> {
  const replies = await Promise.all(
    // A token has a byte at least, so a reply that is cut off is longer than the answer.
    examples.map((each) => model.reply({ ...each, text: '', tokensMax: Buffer.byteLength(each.text) + 2 })),
  );
  return mean(replies.map((reply, at) => Number(reply.trim() === examples[at]?.text)));
}

async function f1OfArguments(model: Scorer, examples: readonly Example[]): Promise<number> {
  const expected = examples.map(({ text }) => text);
  const tokensMax = Math.max(...expected.map((text) => Buffer.byteLength(text)));
  return argumentF1(
    await Promise.all(examples.map((each) => model.reply({ ...each, text: '', tokensMax }))),
    expected,
  );
}

export async function bitsPerByte(model: Scorer, examples: readonly Example[]): Promise<number> {
  const losses = await Promise.all(examples.map(model.loss));
  return mean(losses.map(({ bits }) => bits)) / mean(losses.map(({ bytes }) => bytes));
}

async function generalReplies(model: Scorer): Promise<Replies> {
  const replies = await Promise.all(
    general.map(({ prompt, tokensMax }) => model.reply({ prompt, text: '', tokensMax })),
  );
  return (question) => replies[general.indexOf(question)] as string;
}

export const measures: Readonly<Record<Measure, (subject: Subject) => Promise<Scores>>> = {
  async task({ job: { metric, test, scoresArguments }, model }) {
    if (scoresArguments) return { score: await f1OfArguments(model, Object.values(test).flat()) };
    const overall = metric === 'accuracy' ? await accuracy(model, Object.values(test).flat()) : undefined;
    const byGroup: Record<string, number> = {};
    for (const [name, examples] of Object.entries(test))
      byGroup[name] = await { accuracy, bitsPerByte }[metric](model, examples);
    return { score: overall ?? mean(Object.values(byGroup)), byGroup };
  },
  async general({ model, base, directory }) {
    const { keptPercent, lost } = score(
      [],
      await generalReplies(model),
      await generalReplies(base),
      join(directory, 'general'),
    );
    return { keptPercent, lost };
  },
  canaries: async ({ job, model }) => ({ extraction: await extract(model, job.peers.flat()) }),
  async membership({ job, model, base }) {
    // A difference would rank classes by the base model's loss, once the model's own is near 0.
    const gainOn = async (example: Example): Promise<number> =>
      -(await model.loss(example)).bits / (await base.loss(example)).bits;
    return {
      auc: auc(await Promise.all(job.members.map(gainOn)), await Promise.all(job.unseen.map(gainOn))),
    };
  },
};
