import { readStore } from '@murmuration/store';
import { runOf } from '../run-of.ts';
import type { RunEvaluations } from './evaluations-of.ts';

/**
 * Returns a run's evaluation results and releases; `undefined` if it has no evaluation sets. The peer may be running.
 * Throws `RunError` `no-store` if the directory has no run.
 */
export async function evaluationsIn(directory: string): Promise<RunEvaluations | undefined> {
  const { evaluationsOf } = await import('./evaluations-of.ts');
  return readStore(directory, async (store) => evaluationsOf(store, (await runOf(store)).run));
}
