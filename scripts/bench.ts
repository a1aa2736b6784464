/**
 * `npm run bench -- QUESTION [options] [--json]`: runs one benchmark and names the processor; with --json its figures
 * are the last line, as one object. The folder `bench/QUESTION` says what it measures and what came out.
 * bench/README.md describes --record, `all`, `release` and `pages`.
 */
import './no-public-dht.ts';
import { writePage } from './bench/pages.ts';
import { type Sides, startRecording, unrecorded } from './bench/record.ts';
import { runAll, runRelease } from './bench/series.ts';
import { processorName } from './processor.ts';

interface Question {
  /** Runs it, prints what a person wants to read, and returns the figures. */
  readonly bench: (options: readonly string[], sides: Sides) => Promise<object>;
}

const questions: Readonly<Record<string, () => Promise<Question>>> = {
  convergence: () => import('./bench/convergence/index.ts'),
  confidential: () => import('./bench/confidential/index.ts'),
  knowledge: () => import('./bench/knowledge/index.ts'),
  retention: () => import('./bench/retention/index.ts'),
  secure: () => import('./bench/secure/index.ts'),
  tables: () => import('./bench/tables/index.ts'),
  classifiers: () => import('./bench/classifiers/index.ts'),
  speech: () => import('./bench/speech/index.ts'),
  rivals: () => import('./bench/rivals/index.ts'),
  data: () => import('./bench/data/index.ts'),
  lifetime: () => import('./bench/lifetime/index.ts'),
  chaos: () => import('./bench/chaos/index.ts'),
  crowd: () => import('./bench/crowd/index.ts'),
  homes: () => import('./bench/homes/index.ts'),
  leaks: () => import('./bench/leaks/index.ts'),
  privacy: () => import('./bench/privacy/index.ts'),
  strangers: () => import('./bench/strangers/index.ts'),
  large: () => import('./bench/large/index.ts'),
  parts: () => import('./bench/parts/index.ts'),
};

const [question = '', ...flags] = process.argv.slice(2);
const load = Object.hasOwn(questions, question) ? questions[question] : undefined;
if (question === 'all') await runAll(Object.keys(questions), flags);
else if (question === 'release') await runRelease(flags);
else if (question === 'pages') for (const name of Object.keys(questions)) await writePage(name);
else if (load) {
  const options = flags.filter((flag) => flag !== '--json' && flag !== '--record');
  const recording = flags.includes('--record') ? startRecording(question, options) : undefined;
  const { bench } = await load();
  const processor = processorName();
  console.log(`on ${processor}`);
  const figures = await bench(options, recording ?? unrecorded);
  if (flags.includes('--json')) console.log(JSON.stringify({ ...figures, processor }));
  if (recording) {
    recording.finish(figures);
    await writePage(question);
  }
} else {
  console.error(
    `usage: npm run bench -- ${Object.keys(questions).join(' | ')} [options of the question] [--json] [--record]`,
  );
  console.error('       npm run bench -- all --quick DATA [NAME…] | release DATA [NAME…] | pages');
  process.exit(2);
}
