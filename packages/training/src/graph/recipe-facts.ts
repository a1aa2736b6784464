/** What a run's graph shows of its recipe. */

import type { RunConfig } from '@murmuration/base';
import type { RunData } from '@murmuration/datasets';
import type { CoordinateRange } from '@murmuration/delta';
import { adaptersOf, classesOf, type Model, parametersOf } from '@murmuration/graph';
import { type Facts, type Owner, type Recipe, recipeOf } from '@murmuration/recipe';
import { parameterRanges } from '../optimizers/ranges.ts';
import type { RunModel } from './run-model.ts';

/** Released peers look for this mark. It changes only what happens after the noise, so it cannot weaken a guarantee. */
const [key, mark] = ['murmuration.recipe', 'dp-lora'];

export const withPrivateTuning = (model: Model): Model => ({
  ...model,
  metadata: { ...model.metadata, [key]: mark },
});

/** LoRA's A stays a parameter, which DP-SGD and KL regularization do not move. Steps without privacy are too small to matter for it. */
const frozenAKey = 'murmuration.frozen-a';

export const withFrozenA = (model: Model): Model => ({
  ...model,
  metadata: { ...model.metadata, [frozenAKey]: 'true' },
});

export const hasFrozenA = ({ metadata }: Model): boolean => metadata[frozenAKey] === 'true';

/** The coordinates that DP-SGD and KL regularization move. */
export function movedRangesOf({ model, declarations, layout }: RunModel): readonly CoordinateRange[] {
  if (!hasFrozenA(model)) return parameterRanges(declarations, layout).trained;
  const frozen = new Set(adaptersOf(model).map(({ a }) => a));
  return layout.slots.flatMap(({ name, offset, length }) =>
    frozen.has(name) ? [] : [{ start: offset, end: offset + length }],
  );
}

function adapterOf(model: Model): Facts['adapter'] {
  const adapters = adaptersOf(model);
  const [first] = adapters;
  if (!first) return { rank: 0 };
  const rank = parametersOf(model).find(({ name }) => name === first.a)?.shape[1] ?? 0;
  return {
    rank,
    alpha: Number((rank * first.scale).toPrecision(12)),
    targets: adapters.map(({ weight }) => weight).join(),
  };
}

export const factsOf = (model: Model, study?: Facts['study']): Facts => ({
  adapter: adapterOf(model),
  hasLossMask: classesOf(model)?.ignore !== undefined,
  isMadeForPrivacy: model.metadata[key] === mark,
  study,
});

/** Before the data are read, it lacks the presets of study material. */
export const recipeIn = (
  init: Owner & { readonly run: RunConfig },
  { runModel, data }: { readonly runModel: Pick<RunModel, 'model'>; readonly data?: RunData },
): Recipe => recipeOf(init.run, init, factsOf(runModel.model, data?.report?.training?.study));
