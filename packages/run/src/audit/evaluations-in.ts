import { readStore } from '@murmuration/store/internal';
import { runOf } from '../run-of.ts';
import type { RunEvaluations } from './evaluations-of.ts';

/**
 * What members found on the evaluation sets of a folder's run, and what founders released; `undefined` for a run that
 * evaluates nothing. Its peer may be running. Throws `RunError` `no-store` for a folder without a run.
 */
export async function evaluationsIn(directory: string): Promise<RunEvaluations | undefined> {
  const { evaluationsOf } = await import('./evaluations-of.ts');
  return readStore(directory, async (store) => evaluationsOf(store, (await runOf(store)).run));
}
