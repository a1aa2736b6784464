import { badOption } from '../errors.ts';
import type { FoundedRun } from '../govern/found.ts';
import { saveChoices } from '../save-choices.ts';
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
  if ((request.exclude ?? request.include) && !request.texts)
    throw badOption(
      '--exclude and --include require --texts. For training data, pass them to `murmur start`.',
    );
  const resolved = await resolveModelOptions(request, trainingUse(request), request);
  const known = resolved.model === undefined ? resolved : await knownOf(resolved.model, resolved);
  refuseIdleSettings(request, withDefaults(known));
  const { chooseModel } = await import('./choose-model.ts');
  const { foundOptions, foundWith } = await import('./found-options.ts');
  const { model, batch, accumulate, ...chosen } = await chooseModel(known);
  const founded = await foundWith(await foundOptions({ ...known, batch, accumulate }, model), request);
  await saveChoices(request.directory, { exclude: request.exclude });
  return { ...chosen, ...founded };
}
