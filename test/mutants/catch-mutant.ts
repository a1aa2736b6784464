import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Mutant } from './mutant.ts';
import type { Verdict } from './run-mutant.ts';
import type { BrokenBuilds } from './worker.ts';

/** Runs broken builds one after another in one worker, since a cold start costs more than most of their scenarios. */
export async function catchMutants(mutants: readonly Mutant[]): Promise<Verdict[]> {
  const workerData: BrokenBuilds = {
    names: mutants.map(({ name }) => name),
    points: mutants.flatMap(({ replacements }) => replacements.map(({ module, name }) => ({ module, name }))),
  };
  const worker = new Worker(new URL('worker.ts', import.meta.url), { workerData });
  const [verdicts] = await once(worker, 'message');
  await worker.terminate();
  return verdicts;
}

/** The seed of its scenario that notices a broken build, if any does. */
export const catchMutant = async (mutant: Mutant): Promise<number | undefined> =>
  (await catchMutants([mutant]))[0]?.seed;
