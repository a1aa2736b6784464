/** Runs the missing trials of arms × seeds, and compares each arm with the first. */
import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '@murmuration/system';
import { resultsFolder } from '../bench/kept-results.ts';
import type { Arm } from './arms.ts';
import { type Assignment, check, inputsOf, jobOf, keyOf, modelPathsOf, runApart } from './assignment.ts';
import { type Comparison, compare } from './compare.ts';
import type { Folders } from './job.ts';
import type { MeasureName } from './measures.ts';
import { complete, outcomesIn } from './notebook.ts';

export interface Experiment extends Omit<Assignment, 'trial'> {
  readonly arms: readonly Arm[];
  readonly seeds: readonly number[];
  readonly measures: readonly MeasureName[];
  readonly keep: string;
  /** Otherwise only stored trials are compared. */
  readonly trains: boolean;
}

const progressEveryMs = 30_000;

async function inScratch<Result>(
  shared: Omit<Folders, 'scratch'>,
  work: (folders: Folders) => Result | Promise<Result>,
): Promise<Result> {
  const scratch = mkdtempSync(join(tmpdir(), 'murmuration-lab-'));
  try {
    return await work({ ...shared, scratch });
  } finally {
    removeTree(scratch);
  }
}

function progressBy(log: (line: string) => void): (round: number) => void {
  let loggedMs = performance.now();
  return (round) => {
    if (performance.now() - loggedMs < progressEveryMs) return;
    loggedMs = performance.now();
    log(`  round ${round}`);
  };
}

export async function runExperiment(
  experiment: Experiment,
  log: (line: string) => void,
): Promise<{ readonly metric: string; readonly arms: readonly Comparison[] }> {
  const { job, source, arms, seeds, measures, keep, trains } = experiment;
  const folder = resultsFolder(keep, 'lab');
  const cache = join(folder, 'cache');
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  const usual = await inScratch({ cache, keep }, (folders) => jobOf(experiment, folders));
  const paths = [...source.paths, ...(source.test ?? []), ...(await modelPathsOf(usual))];
  const inputs = inputsOf(paths);
  // Seed by seed, so that an interrupted grid has whole pairs.
  const entries = seeds.flatMap((seed) =>
    arms.map((arm) => {
      const { peers, ...settings } = arm.settings;
      const assignment = { job, source: { ...source, peers }, trial: { ...settings, seed, measures } };
      return { key: keyOf(assignment, inputs), arm, assignment };
    }),
  );
  const stored = outcomesIn(folder);
  const missing = entries.filter(({ key }) => trains && !stored.has(key));
  for (const [{ name }, assignment] of new Map(missing.map((each) => [each.arm, each.assignment])))
    await inScratch({ cache, keep }, (folders) =>
      check(assignment, folders, (warning) => log(`${name}: ${warning}`)),
    ).catch((cause: Error) => {
      throw new Error(`Cannot run the arm "${name}". ${cause.message}`, { cause });
    });
  log(`${missing.length} of ${entries.length} trials to run, in ${folder}`);
  await complete(folder, missing, async ({ arm, assignment }, scratch) => {
    if (resultsFolder(keep, 'lab') !== folder || inputsOf(paths) !== inputs)
      throw new Error(
        'The source code or an input has changed, so further trials would not be comparable. Undo that, or start again.',
      );
    log(`${arm.name}, seed ${assignment.trial.seed}`);
    return runApart(assignment, { scratch, cache, keep }, progressBy(log));
  });
  const outcomes = outcomesIn(folder);
  const trialsOf = (arm: Arm | undefined): Comparison['trials'] =>
    entries.filter((entry) => entry.arm === arm).map(({ key }) => outcomes.get(key) ?? null);
  return {
    metric: usual.metric,
    arms: arms.map((arm, at) => compare(arm.name, trialsOf(arm), at > 0 ? trialsOf(arms[0]) : [])),
  };
}
