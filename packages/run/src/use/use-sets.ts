/** What reads evaluation sets is loaded when somebody wants one: most commands do not. */
import type { RunOptions } from '@murmuration/peer';
import type { EvaluatedSet, EvaluateSetsOptions } from './evaluate-sets.ts';
import type { ChosenSet } from './named-sets.ts';

/**
 * Measures a model of text on evaluation sets; `onResult` hears of each at once. Throws `RunError` `no-data` for a run
 * without sets where none is named, `EvaluationError` for a file that is wrong, and as opening the model.
 */
export async function evaluateSets(
  options: EvaluateSetsOptions,
  onResult?: (result: EvaluatedSet) => void,
): Promise<readonly EvaluatedSet[]> {
  const { measureNamedSets } = await import('./evaluate-sets.ts');
  return measureNamedSets(options, onResult);
}

/**
 * The sets that a run is founded with: all members measure the common model on them. Throws `RunError` `bad-option` for
 * one that is too long for that, and for a limit that is none, `EvaluationError` for a file that is wrong.
 */
export async function setsToFoundWith(
  chosen: readonly ChosenSet[],
): Promise<NonNullable<RunOptions['evaluation']>['sets']> {
  const { readChosenSets } = await import('./named-sets.ts');
  return readChosenSets(chosen);
}
