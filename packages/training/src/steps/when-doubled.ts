import { sameTroubleMs } from '../defaults.ts';
import type { TrainingTrouble } from '../trouble.ts';

/**
 * Passes on each kind of trouble when it comes first, and then when its count has doubled or `sameTroubleMs` have
 * passed: there may be one in every step. `now`: milliseconds that never go back.
 */
export function whenDoubled(
  tell: (trouble: TrainingTrouble) => void,
  now: () => number = () => performance.now(),
): (trouble: TrainingTrouble) => void {
  const told = new Map<string, { readonly count: number; readonly atMs: number }>();
  return (trouble) => {
    // These are sent only when they change.
    if (['generative-replay', 'recipe-warning', 'job', 'job-failed'].includes(trouble.kind))
      return tell(trouble);
    const kind = trouble.kind === 'training-reset' && trouble.stuck ? 'stuck' : trouble.kind;
    const last = told.get(kind);
    if (last && trouble.count < 2 * last.count && now() - last.atMs < sameTroubleMs) return;
    told.set(kind, { count: trouble.count, atMs: now() });
    tell(trouble);
  };
}
