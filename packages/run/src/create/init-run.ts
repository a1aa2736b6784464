import type { FoundedRun } from '../govern/found.ts';
import type { ChosenModel } from './choose-model.ts';
import { combine } from './combine.ts';
import { refuseIdleSettings } from './idle-settings.ts';
import type { Request } from './request.ts';
import { resolveModelOptions, trainingUse } from './resolve-model.ts';
import { withDefaults } from './settings.ts';
import { knownOf } from './training-request.ts';

export interface InitializedRun extends FoundedRun, Pick<ChosenModel, 'tied' | 'costs' | 'classCount'> {}

/** `murmur init`: creates a run without a task's recipe, and reads no training data. */
export async function initRun(given: Request): Promise<InitializedRun> {
  const request = combine(given);
  const resolved = await resolveModelOptions(request, trainingUse(request), request);
  const known = resolved.model === undefined ? resolved : await knownOf(resolved.model, resolved);
  refuseIdleSettings(request, withDefaults(known));
  const { chooseModel } = await import('./choose-model.ts');
  const { foundOptions, foundWith } = await import('./found-options.ts');
  const { model, batch, accumulate, ...chosen } = await chooseModel(known);
  return {
    ...chosen,
    ...(await foundWith(await foundOptions({ ...known, batch, accumulate }, model), request)),
  };
}
