/** Runs in a worker whose production modules ask for replacements (`worker.ts`). */
import { findCatchingSeed, planOf, runTask } from '@murmuration/simulator';
import { mutants } from './mutants.ts';
import { breakBuild } from './replaced.ts';
import { seeds } from './seeds.ts';

export interface Verdict {
  /** The seed that notices the mutant: the one that is known to, else one of the first. */
  readonly seed: number | undefined;
  /** The problems of the unbroken build with that seed. */
  readonly problemsOfSound: readonly string[];
}

/** By scenario and seed, which several mutants share. */
const soundRuns = new Map<string, readonly string[]>();

export function runMutant(name: string): Verdict {
  const mutant = mutants.find((each) => each.name === name);
  const plan = mutant && planOf(mutant.plan);
  if (!plan) throw new Error(`mutant ${name}: expected one with a scenario, got ${mutant?.plan}`);
  breakBuild(mutant.replacements);
  const seed = findCatchingSeed({ mutant, plan: plan.name, seed: seeds[name] ?? 0 });
  breakBuild([]);
  const key = `${plan.name} ${seed}`;
  if (seed !== undefined && !soundRuns.has(key))
    soundRuns.set(key, runTask({ kind: 'seed', name: plan.name, seed }).problems);
  return { seed, problemsOfSound: soundRuns.get(key) ?? [] };
}
