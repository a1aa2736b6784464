/** Question `speech`: does a community teach Whisper its language better together, and at what cost? See README.md. */
import '../../own-state.ts';
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import type { EvaluatedData } from '@murmuration/run';
import { removeTree } from '@murmuration/system';
import { installInto, packInto } from '../../install-package.ts';
import { jsonOf } from '../json-output.ts';
import { listOf } from '../list-option.ts';
import { installPeft } from '../pythons.ts';
import { type Corpus, dealCorpus } from './corpora.ts';
import { train } from './peers.ts';
import { writeSyntheticCorpus } from './synthetic-corpus.ts';

const corpora = ['kichwa', 'tusom'];
const sides = ['base', 'alone', 'together', 'exports', 'pooled'];

const flags = {
  corpora: { type: 'string', default: corpora.join() },
  sides: { type: 'string', default: sides.join() },
  model: { type: 'string', default: 'openai/whisper-tiny' },
  epochs: { type: 'string', default: '4' },
  murmur: { type: 'string' },
  python: { type: 'string' },
  keep: { type: 'string' },
  quick: { type: 'boolean', default: false },
} as const;

/** Of the rival, when only its speed is measured. */
const timedEpochs = 0.1;

interface Job extends Corpus {
  readonly murmur: string;
  readonly python: string;
  readonly model: string;
  readonly directory: string;
  /** More options of `murmur train`. */
  readonly words: readonly string[];
  readonly wanted: readonly string[];
  readonly epochs: number;
}

async function inPython(
  { python }: Job,
  ...words: readonly (string | number)[]
): Promise<Record<string, number>> {
  const script = join(import.meta.dirname, 'with_transformers.py');
  const { stdout } = await promisify(execFile)(python, [script, ...words.map(String)], {
    maxBuffer: 2 ** 26,
  });
  return JSON.parse(stdout.trim().split('\n').at(-1) ?? '');
}

/** What was not measured is null. */
async function measure(job: Job): Promise<object> {
  const { murmur, model, sites, test, directory, words, wanted } = job;
  const ifWanted = <Value>(side: string, work: () => Promise<Value>): Promise<Value> | undefined =>
    wanted.includes(side) ? work() : undefined;
  const { founder, exported, language, ...costs } = await train(murmur, sites, join(directory, 'together'), [
    model,
    ...words,
  ]);
  const [pooledModel, epochs] = [
    join(directory, 'pooled'),
    wanted.includes('pooled') ? job.epochs : timedEpochs,
  ];
  // Two at a time, so that the rival shares the processor as the peers do.
  async function ours() {
    const together = await inPython(job, 'score', exported, test);
    const [own] = await jsonOf<EvaluatedData>(founder, 'eval', '--data', sites[0] as string);
    const exports = await ifWanted('exports', () => inPython(job, 'exports', exported, test));
    return { together, recited: own?.recitedSentences, exports };
  }
  async function others() {
    const { clipSeconds = 0 } = await inPython(
      job,
      'peft',
      model,
      pooledModel,
      language,
      epochs,
      0,
      ...sites,
    );
    const pooled = await ifWanted('pooled', () => inPython(job, 'score', pooledModel, test, language));
    const base = await ifWanted('base', () => inPython(job, 'score', model, test, language));
    const lone = await ifWanted('alone', () =>
      train(murmur, sites.slice(0, 1), join(directory, 'alone'), [model, ...words]),
    );
    return { clipSeconds, pooled, base, alone: lone && (await inPython(job, 'score', lone.exported, test)) };
  }
  const [{ together, recited, exports }, { clipSeconds, pooled, base, alone }] = await Promise.all([
    ours(),
    others(),
  ]);
  return {
    base: base?.cer ?? null,
    alone: alone?.cer ?? null,
    together: together.cer,
    pooled: pooled?.cer ?? null,
    loops: together.loops,
    timeRatio: costs.processorSeconds / costs.windows / clipSeconds,
    ...exports,
    recited,
    language,
    ...costs,
    rivalClipSeconds: clipSeconds,
  };
}

function findCorpus(given: string, name: string): string {
  const found = ['.', 'public', 'speech/public', '../speech/public']
    .map((below) => resolve(given, below, name))
    .find(existsSync);
  if (given && found) return found;
  throw new Error(
    `The corpus ${name} is missing. Pass its parent folder: see scripts/bench/speech/README.md.`,
  );
}

export async function bench(options: readonly string[]): Promise<object> {
  const { values, positionals } = parseArgs({ args: [...options], options: flags, allowPositionals: true });
  const [given = '', ...words] = positionals;
  const wanted = listOf('sides', values.sides, sides);
  const isSynthetic = values.quick && !given;
  const names = listOf('corpora', values.quick ? 'kichwa' : values.corpora, corpora);
  const sources = isSynthetic ? [] : names.map((name) => [name, findCorpus(given, name)] as const);
  for (const program of isSynthetic ? ['ffmpeg', 'espeak-ng'] : ['ffmpeg'])
    if (spawnSync(program, ['--help']).error)
      throw new Error(`The benchmark needs ${program}, which is not on the PATH. Install it.`);
  const every = values.quick && !isSynthetic ? { train: 10, test: 25 } : { train: 1, test: 1 };
  const scratch = values.keep ? resolve(values.keep) : mkdtempSync(join(tmpdir(), 'murmuration-speech-'));
  const at = (name: string): string => join(scratch, name);
  try {
    if (isSynthetic) sources.push(['synthetic', writeSyntheticCorpus(at('spoken'))]);
    const murmur = values.murmur
      ? resolve(values.murmur)
      : installInto(at('installed'), packInto(at('packed')), at('npm'));
    const python = values.python ?? installPeft(at('python'));
    await promisify(execFile)(python, ['-m', 'pip', 'install', '--quiet', 'jiwer', 'pywhispercpp']);
    const figures: Record<string, object> = {};
    for (const [name, source] of sources) {
      figures[name] = await measure({
        ...dealCorpus(source, at(`${name}/data`), every),
        murmur,
        python,
        model: existsSync(values.model) ? resolve(values.model) : values.model,
        directory: at(name),
        words: [...(values.quick ? ['--rounds', '2'] : []), ...words],
        wanted,
        epochs: values.quick ? timedEpochs : Number(values.epochs),
      });
      console.log(name, figures[name]);
    }
    return figures;
  } finally {
    if (!values.keep) removeTree(scratch);
  }
}
