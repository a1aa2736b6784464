/** Question `knowledge`: does the shared model learn the peers' data, and keep what it knew? See README.md. */
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/files';
import { installInto, packInto } from '../../install-package.ts';
import { installPeft, mergeWithPeft } from '../friends/peft.ts';
import { type Job, readArticles, together, writeChats, writeDocuments } from './jobs.ts';
import { play } from './play.ts';
import { general } from './questions.ts';
import { ask, askBase } from './replies.ts';
import { type Score, score } from './score.ts';
import { bestSentence } from './search.ts';

const flags = {
  jobs: { type: 'string', default: 'chats,documents' },
  model: { type: 'string', default: 'HuggingFaceTB/SmolLM2-135M-Instruct' },
  seed: { type: 'string', default: 'friends' },
  squad: { type: 'string' },
  articles: { type: 'string' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  'no-peers': { type: 'boolean' },
  'no-peft': { type: 'boolean' },
} as const;

/** 16 steps a turn on conversations, and 20 on the default pages. */
const peftEpochs = { chats: 2, documents: 10 } as const;

interface Sides {
  readonly model: string;
  readonly settings: readonly string[];
  /** A side without its program is skipped. */
  readonly murmur: string | undefined;
  readonly python: string | undefined;
}

/** Returns the folder of the last turn's model. */
function trainInOnePlace({ peft }: Job, python: string, model: string, directory: string): string {
  return peft.turns.reduce<string>((previous, files, turn) => {
    const output = join(directory, `peft-${turn}`);
    mergeWithPeft(python, previous, files, peft.epochs, output);
    if (turn > 0) removeTree(previous);
    return output;
  }, model);
}

async function measure(
  job: Job,
  { model, settings, murmur, python }: Sides,
  directory: string,
): Promise<object> {
  const { questions } = job;
  const asked = [...questions, ...general];
  const withPassage = questions.map((each) => ({
    ...each,
    prompt: `${each.passage}\n\nAnswer from the text above. ${each.prompt}`,
  }));
  const base = await askBase(model, [...asked, ...withPassage]);
  const scoreOf = async (name: string, place: Parameters<typeof ask>[0]): Promise<Score> =>
    score(questions, await ask(place, asked), base, join(directory, name));
  const before = score(questions, base, base, join(directory, 'before'));
  const openBook = score(withPassage, base, base, join(directory, 'openBook'));
  const bm25 = job.passages && score(questions, bestSentence(job.passages), base, join(directory, 'bm25'));
  const run = murmur ? await play(job, [murmur], [model, ...settings], directory) : undefined;
  if (run)
    console.log(
      `  ${run.rounds} rounds, ${run.seconds.toFixed(1)} s, ${run.processorSeconds ?? '?'} processor s`,
    );
  const after = run && (await scoreOf('after', { directory: run.store }));
  const peft = python
    ? await scoreOf('peft', { model: trainInOnePlace(job, python, model, directory) })
    : undefined;
  return {
    before: before.accuracy,
    after: after?.accuracy,
    openBook: openBook.accuracy,
    bm25: bm25?.accuracy,
    peft: peft?.accuracy,
    keptPercent: after?.keptPercent,
    seconds: run?.seconds,
    processorSeconds: run?.processorSeconds,
    peftKeptPercent: peft?.keptPercent,
    rounds: run?.rounds,
    questions: questions.length,
    details: { before, openBook, after, peft },
  };
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values, positionals: settings } = parseArgs({
    args: [...options],
    options: flags,
    allowPositionals: true,
  });
  const articles = readArticles(values.squad, values.articles);
  const writers = new Map<string, (folder: string) => Job>([
    ['chats', (folder) => writeChats(folder, values.seed, together, peftEpochs.chats)],
    ['documents', (folder) => writeDocuments(folder, articles, peftEpochs.documents)],
  ]);
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-knowledge-'));
  const at = (name: string): string => join(scratch, name);
  try {
    const jobs = values.jobs.split(',').map((name) => {
      const write = writers.get(name);
      if (!write) throw new Error(`--jobs: expected some of ${flags.jobs.default}, got ${name}`);
      const folder = resolve(values.keep ?? scratch, name);
      if (existsSync(folder)) throw new Error(`--keep: ${folder} exists. Remove it, or name another folder.`);
      return { name, folder, write };
    });
    const sides: Sides = {
      model: existsSync(values.model) ? resolve(values.model) : values.model,
      settings,
      murmur: values['no-peers']
        ? undefined
        : resolve(values.murmur ?? installInto(at('installed'), packInto(at('packed')), at('npm'))),
      python: values['no-peft'] ? undefined : (values.python ?? installPeft(at('python'))),
    };
    const figures: Record<string, object> = {};
    for (const { name, folder, write } of jobs) {
      console.log(name);
      figures[name] = await measure(write(folder), sides, folder);
    }
    return { ...figures, model: values.model };
  } finally {
    removeTree(scratch);
  }
}
