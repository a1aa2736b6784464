/** Trainings that are done lie in a folder, a file each; what is missing is trained, some at a time. */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resultsFolder } from '../kept-results.ts';
import { nameOf, type TrainingPlan } from './plan.ts';
import type { Assignment, Outcome } from './train.ts';

const entry = fileURLToPath(new URL('./train.ts', import.meta.url));

function train(assignment: Assignment): Promise<void> {
  const child = spawn(
    process.execPath,
    ['--conditions=murmuration-source', entry, JSON.stringify(assignment)],
    { stdio: ['ignore', 'inherit', 'inherit'] },
  );
  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      process.off('exit', kill);
      if (code === 0) resolve();
      else
        reject(new Error(`${nameOf(assignment.plan)}: the training ended with ${signal ?? `code ${code}`}`));
    });
  });
}

export interface Trainings {
  /** Texts and finished trainings stay here. */
  readonly keep: string;
  /** Trainings at a time. */
  readonly workers: number;
  /** Two rounds of each, to see that a benchmark works. */
  readonly quick: boolean;
}

export const shortened = (plan: TrainingPlan): TrainingPlan => ({ ...plan, steps: 2 * plan.roundSteps });

/** The outcomes of the plans, in their order. Those that this code has not trained yet get a process each. */
export async function outcomesOf(
  wanted: readonly TrainingPlan[],
  data: Omit<Assignment, 'plan' | 'results'>,
  { keep, workers, quick }: Trainings,
): Promise<Outcome[]> {
  const plans = quick ? wanted.map(shortened) : wanted;
  const inputs = quick ? { ...data, heldOutBytes: 500, points: 1 } : data;
  const settings = { ...inputs, results: resultsFolder(keep, inputs) };
  mkdirSync(settings.results, { recursive: true });
  const pathOf = (plan: TrainingPlan): string => join(settings.results, `${nameOf(plan)}.json`);
  for (const path of new Set(plans.map(pathOf)).values())
    if (existsSync(path)) console.error(`${path}: kept since ${statSync(path).mtime.toISOString()}`);
  const missing = new Map(
    plans.filter((plan) => !existsSync(pathOf(plan))).map((plan) => [nameOf(plan), plan]),
  );
  const waiting = [...missing.values()];
  const work = async (): Promise<void> => {
    for (let plan = waiting.shift(); plan; plan = waiting.shift()) {
      await train({ ...settings, plan });
      // Each process loads the source anew.
      if (resultsFolder(keep, inputs) === settings.results) continue;
      rmSync(pathOf(plan));
      throw new Error('The code changed during the benchmark. Undo the change to resume, or start again.');
    }
  };
  await Promise.all(Array.from({ length: workers }, work));
  return plans.map((plan) => JSON.parse(readFileSync(pathOf(plan), 'utf8')) as Outcome);
}
