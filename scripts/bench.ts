/**
 * `npm run bench -- QUESTION [options] [--json]`: runs one benchmark and names the processor; with --json its figures
 * are the last line, as one object. The folder `bench/QUESTION` says what it measures and what came out.
 */
import './no-public-dht.ts';
import { processorName } from './processor.ts';

interface Question {
  /** Runs it, prints what a person wants to read, and returns the figures. */
  readonly bench: (options: readonly string[]) => Promise<object>;
}

const questions: Readonly<Record<string, () => Promise<Question>>> = {
  convergence: () => import('./bench/convergence/index.ts'),
  friends: () => import('./bench/friends/index.ts'),
  throughput: () => import('./bench/throughput/index.ts'),
  confidential: () => import('./bench/confidential/index.ts'),
  knowledge: () => import('./bench/knowledge/index.ts'),
  retention: () => import('./bench/retention/index.ts'),
  secure: () => import('./bench/secure/index.ts'),
  tables: () => import('./bench/tables/index.ts'),
  consortium: () => import('./bench/consortium/index.ts'),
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
if (!load) {
  if (['private-step', 'startup'].includes(question))
    console.error(`The benchmark throughput replaces ${question}: see scripts/bench/throughput/README.md.`);
  console.error(
    `usage: npm run bench -- ${Object.keys(questions).join(' | ')} [options of the question] [--json]`,
  );
  process.exit(2);
}
const { bench } = await load();
const processor = processorName();
console.log(`on ${processor}`);
const figures = await bench(flags.filter((flag) => flag !== '--json'));
if (flags.includes('--json')) console.log(JSON.stringify({ ...figures, processor }));
