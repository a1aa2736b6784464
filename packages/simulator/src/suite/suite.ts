/**
 * The suite: every plan with every one of its seeds, and every mutant with the seed that catches it. Each task is
 * small, independent and named, so that whoever runs it can spread tasks over processes, stop, and go on where it
 * stopped.
 */
import { findProblems, problemOf } from '../judge/find-problems.ts';
import { type Outcome, quantile } from '../outcome.ts';
import { planOf, plans } from '../scenarios/index.ts';
import { type Plan, seeded } from '../scenarios/plan.ts';
import { simulate } from '../simulate.ts';
import type { Mutant } from './mutant.ts';
import { type MutantCase, mutantCases } from './mutant-cases.ts';
import { problemsOf, type Shrunk, shrink } from './shrink.ts';

export type SuiteName = 'sample' | 'nightly';

export interface Task {
  readonly kind: 'seed' | 'mutant';
  /** Plan of a seed, or mutant. */
  readonly name: string;
  readonly seed: number;
}

/** What a task found: plain data, to be kept as a line of JSON. */
export interface TaskResult extends Task {
  readonly problems: readonly string[];
  readonly falseConvictions: number;
  readonly commitMs: readonly number[];
  readonly tokensTrained: number;
  readonly tokensCertified: number;
  readonly pieces: number;
  readonly disputed: number;
  /** Effects and reports that happened. */
  readonly performed: readonly string[];
  /** A mutant: whether the guarantee that it breaks was seen broken, and the command that shows the seed it was. */
  readonly isCaught?: boolean;
  readonly caughtBy?: string;
}

export interface SuiteSelection {
  readonly suite: SuiteName;
  /** One plan or one mutant only. */
  readonly only?: string | undefined;
  /** These seeds of each plan instead of the suite's. */
  readonly seeds?: { readonly from: number; readonly to: number } | undefined;
}

export interface Summary {
  readonly scenarios: number;
  readonly seeds: number;
  readonly violations: number;
  readonly falseConvictions: number;
  readonly mutants: number;
  readonly mutantsCaught: number;
  readonly commitMsMedian: number;
  readonly commitMsP99: number;
  readonly goodputPercent: number;
}

const seedsOf = ({ seeds }: Plan, { suite, only, seeds: asked }: SuiteSelection): number[] => {
  if (seeds[suite] === 0 && !only) return [];
  const { from, to } = asked ?? { from: 0, to: seeds[suite] - 1 };
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index);
};

/** All tasks of a suite, the first seed of every plan first. Mutants run with whole suites, or one by its name. */
export function tasksOf(
  selection: SuiteSelection,
  mutants: readonly Pick<Mutant, 'name'>[] = mutantCases.map(({ mutant }) => mutant),
): Task[] {
  const chosen = selection.only ? plans.filter(({ name }) => name === selection.only) : plans;
  const seeds = chosen
    .flatMap((plan) =>
      seedsOf(plan, selection).map((seed): Task => ({ kind: 'seed', name: plan.name, seed })),
    )
    .sort((a, b) => a.seed - b.seed);
  const broken = mutants
    .filter(({ name }) => !selection.only || name === selection.only)
    .map(({ name }): Task => ({ kind: 'mutant', name, seed: 0 }));
  return [...broken, ...seeds];
}

/** A failing seed of a plan made smaller. */
export const shrinkSeed = (plan: Plan, seed: number): Shrunk =>
  shrink(seeded(plan, seed), { find: (outcome) => findProblems(plan, outcome) });

const nothing = {
  problems: [],
  falseConvictions: 0,
  commitMs: [],
  tokensTrained: 0,
  tokensCertified: 0,
  pieces: 0,
  disputed: 0,
  performed: [],
};

/** Seeds that a mutant may survive; a plan that needs more of them is no good catcher. */
const mutantSeedsMax = 24;

/** The seed that catches a mutant: the known one, else one of the first; `undefined` if none does. */
export function findCatchingSeed({ mutant, plan: name, seed: known }: MutantCase): number | undefined {
  const plan = planOf(name);
  if (!plan) return undefined;
  const others = Array.from({ length: mutantSeedsMax }, (_, seed) => seed).filter((seed) => seed !== known);
  const find = (outcome: Outcome): readonly string[] => findProblems(plan, outcome);
  return [known, ...others].find((seed) =>
    problemsOf(seeded(plan, seed), find, { mutant }).some((problem) => problem.startsWith(mutant.breaks)),
  );
}

/** The result of a mutant's task, from the seed of its plan that caught it. */
export const mutantResult = (task: Task, plan: string | undefined, seed: number | undefined): TaskResult => ({
  ...task,
  ...nothing,
  isCaught: seed !== undefined,
  ...(seed !== undefined && { caughtBy: `${plan} seed ${seed}` }),
});

const caseOf = ({ kind, name }: Task): MutantCase | undefined =>
  mutantCases.find(({ mutant }) => kind === 'mutant' && mutant.name === name);

/** Runs one seed, or one of `mutantCases`. An error that the code under test throws is a problem like any other. */
export function runTask(task: Task): TaskResult {
  if (task.kind === 'mutant') {
    const found = caseOf(task);
    return mutantResult(task, found?.plan, found && findCatchingSeed(found));
  }
  const plan = planOf(task.name);
  if (!plan) return { ...task, ...nothing, problems: [`no scenario is named ${task.name}`] };
  try {
    const outcome = simulate(seeded(plan, task.seed));
    const { falseConvictions, commitMs, tokensTrained, tokensCertified, pieces, disputed, performed } =
      outcome;
    return {
      ...task,
      problems: findProblems(plan, outcome),
      falseConvictions,
      commitMs,
      tokensTrained,
      tokensCertified,
      pieces,
      disputed,
      performed: Object.keys(performed),
    };
  } catch (error) {
    return { ...task, ...nothing, problems: [problemOf(error)] };
  }
}

/** Effects that a plan promises to exercise and that none of its seeds did. */
export function findIdle(results: readonly TaskResult[]): string[] {
  return plans.flatMap(({ name, exercises }) => {
    const own = results.filter((result) => result.kind === 'seed' && result.name === name);
    const performed = new Set(own.flatMap((result) => result.performed));
    return own.length === 0
      ? []
      : exercises.filter((kind) => !performed.has(kind)).map((kind) => `${name}: no ${kind}`);
  });
}

export function summarize(results: readonly TaskResult[]): Summary {
  const seeds = results.filter(({ kind }) => kind === 'seed');
  const mutants = results.filter(({ kind }) => kind === 'mutant');
  const commitMs = seeds.flatMap((result) => result.commitMs);
  const sum = (of: (result: TaskResult) => number): number =>
    seeds.reduce((total, result) => total + of(result), 0);
  const trained = sum(({ tokensTrained }) => tokensTrained);
  const certified = sum(({ tokensCertified }) => tokensCertified);
  return {
    scenarios: new Set(seeds.map(({ name }) => name)).size,
    seeds: seeds.length,
    violations: seeds.filter(({ problems }) => problems.length > 0).length,
    falseConvictions: sum(({ falseConvictions }) => falseConvictions),
    mutants: mutants.length,
    mutantsCaught: mutants.filter(({ isCaught }) => isCaught).length,
    commitMsMedian: Math.round(quantile(commitMs, 0.5)),
    commitMsP99: Math.round(quantile(commitMs, 0.99)),
    goodputPercent: trained > 0 ? Math.round((1_000 * certified) / trained) / 10 : 0,
  };
}
