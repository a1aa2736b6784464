/** What the recipes of classifiers and regressions share. None depends on data, which a founder may lack or keep secret. */
import { supervised, unclipped } from '@murmuration/recipe/presets';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import type { TaskSettings } from '../../create/settings.ts';
import { termsOf } from './terms.ts';

interface SupervisedPresets {
  readonly usual: TaskSettings;
  /** Replaces usual settings in a run with differential privacy. */
  readonly private: TaskSettings;
  /** Replaces usual settings with secure aggregation. */
  readonly masked?: TaskSettings;
  /** Replaces private ones. */
  readonly maskedPrivate?: TaskSettings;
}

/** Every sample weighs the same, unless the founder expects Byzantine peers, which could overstate their counts. */
export function weightsOf(request: Request): TaskSettings {
  const { aggregation = 'mean', before, scores } = request;
  const isDefended = aggregation !== 'mean' || before || scores === 'weigh';
  return termsOf(request).trusted && !isDefended ? { weights: 'samples' } : {};
}

export const supervisedRecipe = (recipes: SupervisedPresets, request: Request): TaskSettings => ({
  ...supervised,
  ...weightsOf(request),
  ...recipes.usual,
  ...(isPrivateRun(request) ? recipes.private : unclipped),
  ...(request.sites && (isPrivateRun(request) ? recipes.maskedPrivate : recipes.masked)),
});
