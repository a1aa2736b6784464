/** What reads evaluation sets is loaded when somebody wants one: most commands do not. */
import type { RunOptions } from '@murmuration/peer';
import type { EvaluatedSet, EvaluateSetsOptions } from './evaluate-sets.ts';
import type { ChosenSet } from './named-sets.ts';

/**
 * Evaluates a language model on evaluation sets; `onResult` receives each result as soon as it is ready. Throws
 * `RunError` `no-data` if neither the options nor the run name a set, `EvaluationError` for an invalid file, and the
 * errors of opening the model.
 */
export async function evaluateSets(
  options: EvaluateSetsOptions,
  onResult?: (result: EvaluatedSet) => void,
): Promise<readonly EvaluatedSet[]> {
  const { measureNamedSets } = await import('./evaluate-sets.ts');
  return measureNamedSets(options, onResult);
}

/**
 * Loads evaluation sets for the `evaluation` option of `found`. Throws `RunError` `bad-option` for an oversized set or
 * an invalid limit, and `EvaluationError` for an invalid file.
 */
export async function setsToFoundWith(
  chosen: readonly ChosenSet[],
): Promise<NonNullable<RunOptions['evaluation']>['sets']> {
  const { readChosenSets } = await import('./named-sets.ts');
  return readChosenSets(chosen);
}
