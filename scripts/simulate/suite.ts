/** The simulator's suite with the mutants of `test/mutants`, which replace functions and need a worker each. */
import { mutantResult, planOf, type Task, type TaskResult } from '@murmuration/simulator';
import { catchMutant } from '../../test/mutants/catch-mutant.ts';
import { mutants } from '../../test/mutants/mutants.ts';

/** Whether there is a plan or a mutant of this name. */
export const isNamed = (name: string): boolean =>
  planOf(name) !== undefined || mutants.some((mutant) => mutant.name === name);

/** Runs a mutant in a worker of its own. */
export async function runMutant(task: Task): Promise<TaskResult> {
  const mutant = mutants.find(({ name }) => name === task.name);
  return mutantResult(task, mutant?.plan, mutant && (await catchMutant(mutant)));
}
