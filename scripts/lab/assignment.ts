/** A trial as data: its key, its check, and its own process, which this file also is. */
import '../own-state.ts';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { downloadModel } from '@murmuration/models/hub';
import { digestOf } from '../bench/source.ts';
import { hashFiles } from '../hash-files.ts';
import type { Folders, Job, JobSource, MakeJob } from './job.ts';
import { jobs } from './jobs.ts';
import { checkTeam } from './team.ts';
import { type Outcome, runTrial, type Trial, teamsOf } from './trial.ts';

export interface Assignment {
  readonly job: string;
  readonly source: JobSource;
  readonly trial: Trial;
}

type Message = { readonly round: number } | { readonly outcome: Outcome };

export const jobOf = async ({ job, source }: Omit<Assignment, 'trial'>, folders: Folders): Promise<Job> =>
  (jobs[job] as MakeJob)(source, folders);

/** Data count by their content, so that a fresh copy loses no trial. A model's weights would take too long. */
const hashedBytesMax = 2 ** 26;

function stampOf(path: string): unknown {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() && stats.size <= hashedBytesMax) return hashFiles('', [path]);
  if (!stats?.isDirectory()) return [path, stats?.size, stats?.mtimeMs];
  return readdirSync(path)
    .sort()
    .map((name) => stampOf(join(path, name)));
}

/** The files of a job's model. */
export async function modelPathsOf({ request: { model } }: Job): Promise<string[]> {
  if (!model) return [];
  return [existsSync(model) ? model : await downloadModel({ repository: model })];
}

/** Changes with the files, and with the variables that the product reads. */
export const inputsOf = (paths: readonly string[]): string =>
  digestOf([paths.map(stampOf), process.env.MURMUR_GENERATIVE_REPLAY]);

const sorted = (_: string, value: unknown): unknown =>
  value?.constructor === Object
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

export const keyOf = (assignment: Assignment, inputs: string): string =>
  digestOf([JSON.stringify(assignment, sorted), inputs]);

/** Throws what the planner would. */
export async function check(
  assignment: Assignment,
  folders: Folders,
  warn: (warning: string) => void,
): Promise<void> {
  for (const team of teamsOf(await jobOf(assignment, folders), assignment.trial, folders.scratch))
    await checkTeam(team, warn);
}

/** Returns nothing if the process fails. All that it prints goes to the standard error. */
export async function runApart(
  assignment: Assignment,
  folders: Folders,
  onRound: (round: number) => void,
): Promise<Outcome | undefined> {
  const child = fork(import.meta.filename, [JSON.stringify([assignment, folders])], {
    execArgv: ['--conditions=murmuration-source'],
    env: { NODE_COMPILE_CACHE: join(folders.cache, 'compiled'), ...process.env },
    stdio: ['ignore', 2, 2, 'ipc'],
  });
  let outcome: Outcome | undefined;
  child.on('message', (message: Message) => {
    if ('round' in message) onRound(message.round);
    else outcome = message.outcome;
  });
  await once(child, 'close');
  return outcome;
}

if (import.meta.main) {
  process.on('disconnect', () => process.exit(1));
  const [assignment, folders] = JSON.parse(process.argv[2] as string) as [Assignment, Folders];
  const outcome = await runTrial(await jobOf(assignment, folders), assignment.trial, folders, (round) =>
    process.send?.({ round }),
  );
  process.send?.({ outcome }, () => process.exit(0));
}
