/** Each peer's data and test, the founder's first. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareCorpus } from '../../../packages/cli/src/demo/corpus.ts';
import { canaries, type Example, exchangesOf } from '../confidential/canaries.ts';
import { accuracy, bitsPerByte } from '../confidential/measures.ts';
import type { Scorer } from '../confidential/scorer.ts';
import { bankingRows, rowsOf, turnsOf } from '../exchanges.ts';
import { dataOf, drawFacts, isKnown, promptOf } from '../facts/facts.ts';
import { keepDefault } from '../kept-results.ts';
import { shuffled } from '../leaks/records.ts';

export interface Setting {
  readonly directory: string;
  readonly model: string;
  readonly peers: number;
  readonly isTuning: boolean;
  /** With Banking77 and NusaWrites. */
  tasks(): string;
}

export interface Job {
  /** For `murmur train`, and for every peer. */
  readonly train: readonly string[];
  readonly options: readonly string[];
  /** Of a visit, unless the run converges sooner. */
  readonly roundsMax?: number;
  /** Higher is better. A peer without a score only helps the founder to begin. */
  readonly peers: readonly { readonly data: string; score?(model: Scorer): Promise<number> }[];
  readonly planted?: readonly Example[];
}

const skill = { classes: 5, trained: 26, tested: 20 } as const;
const language = {
  bytes: 200_000,
  rounds: 100,
  testLines: 100,
  lineBytes: 120,
  model: ['--width', '64', '--layers', '2'],
} as const;
/** Those of the demo, then those of NusaWrites. */
const languages = 'en de ru tr ja fr pl ar vi ko es hi id uk zh it pt jav sun bug min btk'.split(' ');

function write({ directory }: Setting, name: string, lines: readonly string[]): string {
  writeFileSync(join(directory, name), `${lines.join('\n')}\n`);
  return join(directory, name);
}

function facts(setting: Setting): Job {
  const all = drawFacts(setting.isTuning ? 'tuning' : 'friends', 4 * setting.peers);
  const peers = Array.from({ length: setting.peers }, (_, at) => {
    const own = all.slice(4 * at, 4 * at + 4);
    async function score(model: Scorer): Promise<number> {
      const replies = await Promise.all(
        own.map((fact) => model.reply({ prompt: promptOf(fact, 'conversations'), text: '', tokensMax: 24 })),
      );
      return own.filter((fact, index) => isKnown(fact, replies[index] ?? '')).length / own.length;
    }
    return { data: write(setting, `data-${at}.jsonl`, [dataOf(own, 32, 'conversations').trim()]), score };
  });
  return { train: [setting.model], options: ['--memorize'], peers };
}

/** Half of the canaries stand in answers, and half in prompts. */
function skills(setting: Setting): Job {
  const ask = (message: string): string => `What is this customer's intent?\n${message.trim()}`;
  const [train = [], test = []] = (['train', 'test'] as const).map((split) =>
    shuffled(bankingRows(setting.tasks(), split, setting.isTuning), split).map(([message, text]) => ({
      prompt: ask(message),
      text,
    })),
  );
  const classes = shuffled([...new Set(test.map(({ text }) => text))], 'classes');
  if (classes.length < setting.peers * skill.classes)
    throw new Error('--visitors: the job skills has classes for 6 at most');
  const planted: Example[] = [];
  const peers = Array.from({ length: setting.peers }, (_, at) => {
    const take = (rows: readonly Example[], count: number): Example[] =>
      classes
        .slice(at * skill.classes, (at + 1) * skill.classes)
        .flatMap((name) => rows.filter(({ text }) => text === name).slice(0, count));
    const examples = shuffled(take(train, skill.trained), 'examples');
    const own = canaries.filter((_, index) => index % setting.peers === at);
    const [inAnswers = [], inPrompts = []] = [0, 1].map((side) =>
      own.filter((_, index) => index % 2 === side).flatMap(exchangesOf),
    );
    const answers = inAnswers.map(({ prompt = '', text }) => ({ prompt: ask(prompt), text }));
    const asked = examples.map(({ prompt, text }, row) => ({
      prompt: `${prompt} ${inPrompts[row]?.text ?? ''}`.trim(),
      text,
    }));
    planted.push(...answers, ...asked.slice(0, inPrompts.length).map(({ prompt }) => ({ text: prompt })));
    const lines = shuffled([...asked, ...answers], 'rows').map(({ prompt, text }) =>
      JSON.stringify({ messages: turnsOf([prompt, text]) }),
    );
    return {
      data: write(setting, `data-${at}.jsonl`, lines),
      score: (model: Scorer) => accuracy(model, take(test, skill.tested)),
    };
  });
  return { train: [setting.model], options: ['--no-memorize'], peers, planted };
}

async function linesIn(name: string, { tasks }: Setting): Promise<readonly string[]> {
  if (name.length > 2)
    return rowsOf(tasks(), `nusa-${name}.csv`).flatMap(([, text]) => text.split(/(?<=\.) /));
  const [corpus] = await prepareCorpus(join(keepDefault, 'texts'), [name]);
  return readFileSync(join(corpus?.folder ?? '', 'docs.txt'), 'utf8')
    .trim()
    .split('\n');
}

const cut = (text: string, bytes: number): string =>
  Buffer.from(text)
    .toString('utf8', 0, bytes)
    .replace(/\ufffd$/, '');

/** The founder's language comes twice, so that a visitor's gain excludes what any text teaches. */
async function fromScratch(setting: Setting): Promise<Job> {
  const names = languages.slice(setting.isTuning ? 5 : 0).slice(0, setting.peers);
  if (names.length < setting.peers)
    throw new Error(`--visitors: the job languages has text for ${names.length - 1} at most`);
  const peers: Job['peers'][number][] = [];
  for (const name of names) {
    const lines = shuffled([...new Set(await linesIn(name, setting))], name);
    const test = lines.splice(0, language.testLines).map((line) => ({ text: cut(line, language.lineBytes) }));
    const data = write(setting, `${name}.txt`, [cut(lines.join('\n'), language.bytes)]);
    if (peers.length === 0) peers.push({ data }, { data });
    else peers.push({ data, score: async (model) => -(await bitsPerByte(model, test)) });
  }
  return { train: language.model, options: [], roundsMax: language.rounds, peers };
}

export const jobs: Readonly<Record<string, (setting: Setting) => Job | Promise<Job>>> = {
  skills,
  languages: fromScratch,
  facts,
};
