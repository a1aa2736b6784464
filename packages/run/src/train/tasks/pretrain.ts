import { createLayout, dataSettingsOf, runDefaults } from '@murmuration/base';
import { parametersOf } from '@murmuration/graph';
import {
  density,
  pretraining,
  pretrainingRate,
  privateLot,
  tokensPerParameter,
} from '@murmuration/recipe/presets';
import { chooseModel } from '../../create/choose-model.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { resolveModelOptions, trainingUse } from '../../create/resolve-model.ts';
import { type TaskSettings, withDefaults } from '../../create/settings.ts';
import { measureAsPeer } from '../../prepare/measure-texts.ts';
import type { PreparedTask, Task } from './task.ts';

/** It does not depend on data. The benchmark `rivals` checks it. */
export function pretrainingRecipe(request: Request, parameters: number): TaskSettings {
  const recipe = {
    ...pretraining,
    // Step-ahead error feedback damps the oscillation of pools.
    ...(request.pool && { delta: { ...pretraining.delta, ahead: runDefaults.ahead } }),
    ...(isPrivateRun(request) && { ...privateLot, ...(request.parts && { overlap: 0 }) }),
  };
  const { width, steps, batch, accumulate, context, kMin = 1 } = withDefaults({ ...recipe, ...request });
  const floorRound = Math.ceil((tokensPerParameter * parameters) / (steps * batch * accumulate * context));
  return {
    ...recipe,
    learningRate: Number((pretrainingRate.peak * Math.min(1, pretrainingRate.width / width)).toPrecision(2)),
    k: Math.min(
      request.pool ? Math.max(kMin, density.pooledKMax) : density.kMax,
      Math.max(
        kMin,
        runDefaults.k,
        Math.round((4_096 * (request.pool ? density.pooledValues : density.values)) / parameters),
      ),
    ),
    openEnded: { ...runDefaults.inner.schedule, floorRound },
  };
}

async function prepare(request: Request): Promise<PreparedTask> {
  // First, since data without text may be meant for another task.
  const data =
    request.data &&
    (await measureAsPeer(
      {
        ...dataSettingsOf(request),
        paths: settledDataPaths(request.data),
      },
      { learnsAll: true },
    ));
  const { model } = await chooseModel(await resolveModelOptions(request, trainingUse(request), request));
  const { width, layers } = withDefaults(request);
  return {
    model,
    recipe: pretrainingRecipe(request, createLayout(parametersOf(model.graph)).length),
    facts: {
      model: `a ${layers}-layer transformer of width ${width}, from scratch`,
      ...(data && { data: { bytes: data.textTokens } }),
    },
  };
}

/** A transformer that is trained from scratch on text; with `parts`, a shared trunk and a local part. */
export const pretrain: Task = { matches: () => true, prepare };
