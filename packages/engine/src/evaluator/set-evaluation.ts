import { type EvaluationSet, type MeasuredModel, measureSet, type SetResult } from '@murmuration/datasets';
import type { Job } from '@murmuration/training';
import { evaluationSliceMs } from './defaults.ts';

async function* measureEach(
  model: MeasuredModel,
  sets: readonly EvaluationSet[],
): AsyncGenerator<void, readonly SetResult[], void> {
  const results: SetResult[] = [];
  for (const set of sets) results.push(yield* measureSet(model, set));
  return results;
}

/** Measures a model on one set after the other. */
export function createSetEvaluation(
  model: MeasuredModel,
  sets: readonly EvaluationSet[],
): Job & { result(): readonly SetResult[] } {
  const passes = measureEach(model, sets);
  let results: readonly SetResult[] = [];
  return {
    activity: 'evaluation',
    async slice() {
      const endMs = performance.now() + evaluationSliceMs;
      do {
        const pass = await passes.next();
        if (!pass.done) continue;
        results = pass.value;
        return true;
      } while (performance.now() < endMs);
      return false;
    },
    result: () => results,
  };
}
