/** Runs in a worker whose production modules ask for replacements (`worker.ts`). */
import { findCatchingSeed, planOf } from '@murmuration/simulator';
import { mutants } from './mutants.ts';
import { breakBuild } from './replaced.ts';
import { seeds } from './seeds.ts';

/** The seed that notices a mutant: the one that is known to, else one of the first; `undefined` if none does. */
export function runMutant(name: string): number | undefined {
  const mutant = mutants.find((each) => each.name === name);
  const plan = mutant && planOf(mutant.plan);
  if (!plan) throw new Error(`mutant ${name}: expected one with a scenario, got ${mutant?.plan}`);
  breakBuild(mutant.replacements);
  return findCatchingSeed({ mutant, plan: plan.name, seed: seeds[name] ?? 0 });
}
