import { attachedOptions } from '@murmuration/recipe/presets';
import { badOption } from '../errors.ts';
import type { FoundedRun } from '../govern/found.ts';
import { saveChoices } from '../save-choices.ts';
import type { ChosenModel } from './choose-model.ts';
import { combine } from './combine.ts';
import { refuseIdleSettings } from './idle-settings.ts';
import type { Request } from './request.ts';
import { resolveModelOptions, trainingUse } from './resolve-model.ts';
import { type TaskSettings, withDefaults } from './settings.ts';
import { knownOf } from './training-request.ts';
import { canDoWithoutGraph, modelWithoutGraph } from './without-graph.ts';

export interface InitializedRun extends FoundedRun, Pick<ChosenModel, 'tied' | 'costs' | 'classCount'> {}

async function knownModel(request: Request): Promise<Request & TaskSettings> {
  const withoutGraph = { ...attachedOptions, ...request, samples: 'own' } as const;
  if (request.samples === 'own') return withoutGraph;
  try {
    const resolved = await resolveModelOptions(request, trainingUse(request), request);
    return resolved.model === undefined ? resolved : await knownOf(resolved.model, resolved);
  } catch (error) {
    if (canDoWithoutGraph(error, request)) return withoutGraph;
    throw error;
  }
}

/** `murmur init`: creates a run without a task's recipe, and reads no training data. */
export async function initRun(given: Request): Promise<InitializedRun> {
  const combined = combine(given);
  const request = { ...combined, closed: combined.closed ?? !combined.strangers };
  if ((request.exclude ?? request.include) && !request.texts)
    throw badOption(
      '--exclude and --include require --texts. For training data, pass them to `murmur start`.',
    );
  const known = await knownModel(request);
  refuseIdleSettings(request, withDefaults(known));
  const { chooseModel } = await import('./choose-model.ts');
  const { foundOptions, foundWith } = await import('./found-options.ts');
  const { model, batch, accumulate, ...chosen } = await (known.samples === 'own'
    ? modelWithoutGraph(request)
    : chooseModel(known));
  const founded = await foundWith(await foundOptions({ ...known, batch, accumulate }, model), request);
  await saveChoices(request.directory, { exclude: request.exclude });
  return { ...chosen, ...founded };
}
