/** Greedy replies of a model, by this checkout's writer. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openChosenModel } from '@murmuration/run';
import { promptOfTurns } from '@murmuration/training';
import { hashFiles } from '../../hash-files.ts';
import { processorName } from '../../processor.ts';
import { filesIn } from '../../test/test-files.ts';
import { keepDefault } from '../kept-results.ts';
import type { Question } from './questions.ts';

export type Replies = (question: Question) => string;
type Place = { readonly model: string } | { readonly directory: string };

const checkout = fileURLToPath(new URL('../../..', import.meta.url));

const keyOf = ({ tokensMax, prompt }: Question): string => `${tokensMax} ${prompt}`;

/** Adds the replies that `known` lacks to it. */
export async function ask(
  place: Place,
  questions: readonly Question[],
  known: Record<string, string> = {},
): Promise<Replies> {
  const replies: Replies = (question) => known[keyOf(question)] as string;
  const missing = questions.filter((question) => !(keyOf(question) in known));
  if (missing.length === 0) return replies;
  const model = await openChosenModel({ ...place, threads: availableParallelism() });
  try {
    const { writer, tokenizer } = await model.newest();
    await Promise.all(
      missing.map(async (question) => {
        const prompt = promptOfTurns(tokenizer, [{ role: 'user', content: question.prompt }]);
        const { tokensMax } = question;
        const [written] = await writer.write([prompt], { tokensMax, temperature: 0, seed: '', slides: true });
        known[keyOf(question)] = written?.text ?? '';
      }),
    );
    return replies;
  } finally {
    await model.close();
  }
}

/** As `ask`, with a cache on disk for a model of the Hub. A local model may change under its name. */
export async function askBase(model: string, questions: readonly Question[]): Promise<Replies> {
  if (existsSync(model)) return ask({ model }, questions);
  const source = hashFiles(checkout, [
    ...filesIn(checkout, 'packages', /^packages\/(writer|checkpoints|tokenizer|onnx)\/src\//),
    'packages/run/src/use/newest-model.ts',
    'scripts/bench/knowledge/replies.ts',
    'package-lock.json',
  ]);
  const key = createHash('sha256')
    .update(JSON.stringify([model, source, processorName()]))
    .digest('hex');
  const file = join(keepDefault, `replies-${key.slice(0, 16)}.json`);
  const known: Record<string, string> = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
  const replies = await ask({ model }, questions, known);
  mkdirSync(keepDefault, { recursive: true });
  writeFileSync(file, JSON.stringify(known));
  return replies;
}
