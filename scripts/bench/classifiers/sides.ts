/** The sides of a job. Each has a directory, whose `result.json` exists once it is measured. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { downloadModel } from '@murmuration/models/hub';
import { removeTree, writeWholeFile } from '@murmuration/system';
import { startStopwatch } from '../processor-time.ts';
import { classesOf, deal, type Job, type Row, shareOf } from './jobs.ts';
import { type Outcome, runPeers } from './peers.ts';

interface Side {
  /** Absent for the rival. */
  readonly sites?: number;
  readonly areAlike?: true;
  /** Only the site with the largest share of the test rows trains. */
  readonly isAlone?: true;
  readonly epsilon?: number;
}

export interface Programs {
  murmur(): string;
  python(): string;
}

/** Of every job. Both tables have the cheapest side first. */
export const mainSides: Readonly<Record<string, Side>> = {
  rival: {},
  private: { sites: 3, epsilon: 8 },
  alone: { sites: 3, isAlone: true },
  together: { sites: 3 },
};

/** Of `intents`. */
export const furtherSides: Readonly<Record<string, Side>> = {
  epsilonOne: { sites: 3, epsilon: 1 },
  alikePrivate: { sites: 3, areAlike: true, epsilon: 8 },
  alikeEpsilonOne: { sites: 3, areAlike: true, epsilon: 1 },
  tenPrivate: { sites: 10, epsilon: 8 },
  tenAlikePrivate: { sites: 10, areAlike: true, epsilon: 8 },
  alikeAlone: { sites: 3, areAlike: true, isAlone: true },
  alikeTogether: { sites: 3, areAlike: true },
};

/** The better one, and the accuracy of each. */
function runRivals(job: Job, python: string): Outcome {
  const stopwatch = startStopwatch();
  const output = execFileSync(python, ['-B', join(import.meta.dirname, 'rivals.py')], {
    input: JSON.stringify(job),
    env: { ...process.env, HF_HUB_OFFLINE: '1', HF_HUB_DISABLE_PROGRESS_BARS: '1', OMP_NUM_THREADS: '1' },
    stdio: ['pipe', 'pipe', 'inherit'],
    encoding: 'utf8',
  });
  return { ...JSON.parse(output), minutes: stopwatch().processorSeconds / 60 };
}

const largestOf = (job: Job, sites: readonly Row[][]): Row[] =>
  sites.toSorted((a, b) => shareOf(job, b) - shareOf(job, a))[0] ?? [];

async function measure(job: Job, side: Side, directory: string, programs: Programs): Promise<Outcome> {
  const use = job.kind === 'images' ? { isImageModel: true } : { isEncoder: true };
  const model = existsSync(job.model) ? job.model : await downloadModel({ repository: job.model }, use);
  if (!side.sites) return runRivals({ ...job, model }, programs.python());
  const all = deal(job, side.sites, side.areAlike);
  const ownClasses = classesOf(largestOf(job, deal(job, 3)));
  const setting = { murmur: programs.murmur(), directory, epsilon: side.epsilon, ownClasses };
  return runPeers(job, side.isAlone ? [largestOf(job, all)] : all, setting);
}

const fileIn = (directory: string): string => join(directory, 'result.json');

export const outcomeIn = (directory: string): Outcome | undefined =>
  existsSync(fileIn(directory)) ? JSON.parse(readFileSync(fileIn(directory), 'utf8')) : undefined;

/** An unfinished side starts anew. */
export async function runSide(job: Job, side: Side, directory: string, programs: Programs): Promise<Outcome> {
  const kept = outcomeIn(directory);
  if (kept) return kept;
  removeTree(directory);
  mkdirSync(directory, { recursive: true });
  const outcome = await measure(job, side, directory, programs);
  writeWholeFile(fileIn(directory), JSON.stringify(outcome), { temporary: join(directory, 'result.draft') });
  return outcome;
}
