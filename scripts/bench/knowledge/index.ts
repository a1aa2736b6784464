/** Question `knowledge`: does the shared model learn the peers' data, and keep what it knew? See README.md. */
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { quickSettings } from '../facts/job.ts';
import { installPeft } from '../pythons.ts';
import type { Sides } from '../record.ts';
import { type Job, readArticles, together, writeChats, writeDocuments } from './jobs.ts';
import { mergeWithPeft } from './peft.ts';
import { play } from './play.ts';
import { general } from './questions.ts';
import { ask, askBase } from './replies.ts';
import { type Score, score } from './score.ts';
import { bestSentence } from './search.ts';

const flags = {
  jobs: { type: 'string' },
  model: { type: 'string', default: 'HuggingFaceTB/SmolLM2-135M-Instruct' },
  seed: { type: 'string', default: 'friends' },
  squad: { type: 'string' },
  articles: { type: 'string' },
  xquad: { type: 'string' },
  quick: { type: 'boolean', default: false },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  'no-peers': { type: 'boolean' },
  'no-peft': { type: 'boolean' },
} as const;

/** 16 steps a turn on conversations, and 20 on the default pages. */
const peftEpochs = { chats: 2, documents: 10 } as const;

/** Counted from 0. None was used for tuning. */
const xquadArticles = '7,8,9';
const quickQuestions = 4;

interface Setting {
  readonly isQuick: boolean;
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
  { model, settings, murmur, python, isQuick }: Setting,
  directory: string,
  once: Sides['once'],
): Promise<object> {
  const count = isQuick ? quickQuestions : undefined;
  const [questions, common] = [job.questions.slice(0, count), general.slice(0, count)];
  const asked = [...questions, ...common];
  const withPassage = questions.map((each) => ({
    ...each,
    prompt: `${each.passage}\n\nAnswer from the text above. ${each.prompt}`,
  }));
  const base = await askBase(model, [...asked, ...withPassage]);
  const scoreOf = async (name: string, place: Parameters<typeof ask>[0]): Promise<Score> =>
    score(questions, await ask(place, asked), base, join(directory, name), common);
  const before = score(questions, base, base, join(directory, 'before'), common);
  const openBook = score(withPassage, base, base, join(directory, 'openBook'), common);
  const bm25 =
    job.passages && score(questions, bestSentence(job.passages), base, join(directory, 'bm25'), common);
  const run = murmur
    ? await once('peers', async () => {
        const { store, ...outcome } = await play(job, [murmur], [model, ...settings], directory);
        return { ...outcome, after: await scoreOf('after', { directory: store }) };
      })
    : undefined;
  if (run)
    console.log(
      `  ${run.rounds} rounds, ${run.seconds.toFixed(1)} s, ${run.processorSeconds ?? '?'} processor s`,
    );
  const after = run?.after;
  const peft = python
    ? await once('peft', () => scoreOf('peft', { model: trainInOnePlace(job, python, model, directory) }))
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

export async function bench(options: readonly string[], recorded: Sides): Promise<object> {
  const { values, positionals: settings } = parseArgs({
    args: [...options],
    options: flags,
    allowPositionals: true,
  });
  const articles = readArticles(values.squad, values.articles);
  const writers = new Map<string, (folder: string) => Job>([
    ['chats', (folder) => writeChats(folder, values.seed, together, values.quick ? 1 : peftEpochs.chats)],
    ['documents', (folder) => writeDocuments(folder, articles, values.quick ? 1 : peftEpochs.documents)],
  ]);
  const names = values.jobs?.split(',') ?? (values.quick ? ['documents'] : [...writers.keys()]);
  if (values.xquad) {
    const heldOut = readArticles(values.xquad, xquadArticles);
    writers.set('xquad', (folder) => writeDocuments(folder, heldOut, peftEpochs.documents));
    if (!names.includes('xquad')) names.push('xquad');
  }
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-knowledge-'));
  const at = (name: string): string => join(scratch, name);
  try {
    const jobs = names.map((name) => {
      const write = writers.get(name);
      if (!write) throw new Error(`--jobs: expected some of ${[...writers.keys()]}, got ${name}`);
      const folder = resolve(values.keep ?? scratch, name);
      if (existsSync(folder)) throw new Error(`--keep: ${folder} exists. Remove it, or name another folder.`);
      return { name, folder, write };
    });
    const setting: Setting = {
      model: existsSync(values.model) ? resolve(values.model) : values.model,
      settings: [...(values.quick ? quickSettings : []), ...settings],
      isQuick: values.quick,
      murmur: values['no-peers']
        ? undefined
        : resolve(values.murmur ?? installInto(at('installed'), packInto(at('packed')), at('npm'))),
      python: values['no-peft'] ? undefined : (values.python ?? installPeft(at('python'))),
    };
    const figures: Record<string, object> = {};
    for (const { name, folder, write } of jobs) {
      console.log(name);
      figures[name] = await recorded.once(name, () =>
        measure(write(folder), setting, folder, (side, run) => recorded.once(`${name}/${side}`, run)),
      );
    }
    return { ...figures, model: values.model };
  } finally {
    removeTree(scratch);
  }
}
