/**
 * `npm run -s simulate -- --suite sample|nightly [--only NAME] [--seeds A..B] [--resume FILE] [--workers N] [--json]`:
 * runs the simulator's suite, or one scenario or broken build of it by its name. Progress goes to stderr. A resume file
 * gets one line of JSON per finished task; what is in it already is not run again, so a long suite may be stopped at
 * any time, and a file of another source is refused. A failing seed is shrunk and printed with the command that replays
 * it. The exit code is 1 when something broke, or a mutant was not caught. `--suite owners` runs whole peers instead.
 * `npm run -s simulate -- SCENARIO [--seed SEED]` runs one scenario, and draws its timeline; `--list` names them.
 */

import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { isMainThread, parentPort, Worker } from 'node:worker_threads';
import {
  commandOf,
  findIdle,
  planOf,
  runTask,
  type SuiteName,
  type SuiteSelection,
  shrinkSeed,
  summarize,
  type Task,
  type TaskResult,
  tasksOf,
} from '@murmuration/simulator';
import { mutants } from '../test/mutants/mutants.ts';
import { ownerMutants } from '../test/owners/mutants.ts';
import { replay, runOwners } from './simulate/owners.ts';
import { hashSource, openResumeFile } from './simulate/resume-file.ts';
import { runScenario, scenarioList } from './simulate/scenario.ts';
import { isNamed, runMutant } from './simulate/suite.ts';

const usage =
  'usage: npm run -s simulate -- --suite sample|nightly [--only NAME] [--seeds A..B] [--resume FILE] [--workers N] [--json]\n' +
  '       npm run -s simulate -- --suite owners [--only MUTANT] [--seeds A..B | --replay SEQUENCE] [--workers N] [--json]\n' +
  '       npm run -s simulate -- NAME|FILE|JSON [--seed SEED] [--json]\n' +
  '       npm run -s simulate -- --list [--json]';
/** Failing seeds that are shrunk: each costs hundreds of simulations. */
const shrunkMax = 3;
const progressEveryMs = 2_000;

interface Settings {
  readonly selection: SuiteSelection;
  readonly isOwners: boolean;
  readonly sequence: string | undefined;
  readonly resume: string | undefined;
  readonly workers: number;
  readonly json: boolean;
}

const readArguments = () =>
  parseArgs({
    allowPositionals: true,
    options: {
      suite: { type: 'string', default: 'sample' },
      only: { type: 'string' },
      seeds: { type: 'string' },
      resume: { type: 'string' },
      replay: { type: 'string' },
      workers: { type: 'string', default: String(Math.min(8, availableParallelism())) },
      seed: { type: 'string' },
      list: { type: 'boolean' },
      json: { type: 'boolean', default: false },
    },
  });

function settingsOf(values: ReturnType<typeof readArguments>['values']): Settings {
  const { suite, only, resume, json, replay: sequence } = values;
  const isOwners = suite === 'owners';
  const seeds = values.seeds === undefined ? undefined : /^(\d+)(?:\.\.(\d+))?$/.exec(values.seeds);
  const workers = Number(values.workers);
  if (
    !['sample', 'nightly', 'owners'].includes(suite) ||
    (isOwners ? resume : sequence) !== undefined ||
    seeds === null ||
    values.seed !== undefined ||
    !(only === undefined || (isOwners ? ownerMutants.some(({ name }) => name === only) : isNamed(only))) ||
    !(workers >= 1)
  )
    throw new Error(usage);
  const range = seeds && { from: Number(seeds[1]), to: Number(seeds[2] ?? seeds[1]) };
  return {
    selection: { suite: suite as SuiteName, only, seeds: range },
    isOwners,
    sequence,
    resume,
    workers,
    json,
  };
}

const keyOf = ({ kind, name, seed }: Task): string => `${kind} ${name} ${seed}`;

/** Gives each worker the next task until none is left. */
async function runAll(
  tasks: readonly Task[],
  count: number,
  done: (result: TaskResult) => void,
): Promise<void> {
  const left = [...tasks];
  const work = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const worker = new Worker(new URL(import.meta.url));
      const next = (): void => {
        const task = left.shift();
        if (task?.kind === 'mutant') void runMutant(task).then(take, fail);
        else if (task) worker.postMessage(task);
        else void worker.terminate().then(() => resolve());
      };
      const take = (result: TaskResult): void => {
        done(result);
        next();
      };
      const fail = (error: unknown): void => {
        left.length = 0;
        void worker.terminate().then(() => reject(error));
      };
      worker.on('message', take);
      worker.on('error', fail);
      next();
    });
  await Promise.all(Array.from({ length: Math.min(count, tasks.length) }, work));
}

function explain(failed: readonly TaskResult[]): void {
  for (const { name, seed, problems } of failed) console.error(`BROKEN ${name} seed ${seed}: ${problems[0]}`);
  for (const { name, seed } of failed.slice(0, shrunkMax)) {
    const plan = planOf(name);
    if (!plan) continue;
    const { scenario, problems, simulations } = shrinkSeed(plan, seed);
    console.error(`\n${name} seed ${seed}, made smaller in ${simulations} simulations:`);
    for (const problem of problems) console.error(`  ${problem}`);
    console.error(`  the whole:   npm run -s simulate -- ${name} --seed ${seed}`);
    console.error(`  the smaller: ${commandOf(scenario)}`);
  }
}

/** Which seeds of which scenarios run. */
function announce(tasks: readonly Task[]): void {
  const seeds = new Map<string, number[]>();
  for (const { kind, name, seed } of tasks)
    if (kind === 'seed') seeds.set(name, [...(seeds.get(name) ?? []), seed]);
  const ranges = [...seeds].map(([name, own]) => `${name} ${Math.min(...own)}..${Math.max(...own)}`);
  if (ranges.length > 0) console.error(`seeds: ${ranges.join(', ')}`);
}

function print(summary: object, json: boolean): void {
  const lines = Object.entries(summary).map(([key, value]) => `${key.padEnd(18)}${value}`);
  console.log(json ? JSON.stringify(summary) : lines.join('\n'));
}

async function simulateOwners({ selection, sequence, workers, json }: Settings): Promise<boolean> {
  if (sequence !== undefined) return replay(sequence, selection.only);
  const { summary, isBroken } = await runOwners(selection, workers);
  print(summary, json);
  return !isBroken;
}

async function simulateScenarios({ selection, resume, workers, json }: Settings): Promise<boolean> {
  const tasks = tasksOf(selection, mutants);
  announce(tasks);
  const chosen = new Set(tasks.map(keyOf));
  const file = resume === undefined ? undefined : openResumeFile(resume, hashSource());
  const results = (file?.results ?? []).filter((result) => chosen.has(keyOf(result)));
  const known = new Set(results.map(keyOf));
  const left = tasks.filter((task) => !known.has(keyOf(task)));
  let toldAt = 0;
  const tell = (force: boolean): void => {
    if (!force && performance.now() - toldAt < progressEveryMs) return;
    toldAt = performance.now();
    const broken = results.filter(({ problems }) => problems.length > 0).length;
    const seconds = Math.round(toldAt / 1_000);
    console.error(`${results.length} of ${tasks.length} tasks, ${broken} broken, ${seconds} s`);
  };
  await runAll(left, workers, (result) => {
    results.push(result);
    file?.add(result);
    tell(false);
  });
  tell(true);
  const failed = results.filter(({ problems }) => problems.length > 0);
  const missed = results.filter(({ isCaught }) => isCaught === false);
  const idle = selection.only || selection.seeds ? [] : findIdle(results);
  for (const { name, caughtBy } of results)
    if (caughtBy) console.error(`mutant caught: ${name} (${caughtBy})`);
  for (const { name } of missed) console.error(`BROKEN mutant not caught: ${name}`);
  for (const what of idle) console.error(`BROKEN nothing tested: ${what}`);
  explain(failed);
  print(summarize(results), json);
  return failed.length + missed.length + idle.length === 0;
}

async function main(): Promise<void> {
  const { values, positionals } = readArguments();
  const [scenario, ...others] = positionals;
  if (others.length > 0) throw new Error(usage);
  if (values.list) return console.log(scenarioList(values.json));
  if (scenario !== undefined) {
    if (!runScenario(scenario, { seed: values.seed, json: values.json })) process.exitCode = 1;
    return;
  }
  const settings = settingsOf(values);
  if (!(await (settings.isOwners ? simulateOwners : simulateScenarios)(settings))) process.exitCode = 1;
}

if (isMainThread)
  await main().catch((error: Error) => {
    console.error(error.message);
    process.exitCode = 2;
  });
else parentPort?.on('message', (task: Task) => parentPort?.postMessage(runTask(task)));
