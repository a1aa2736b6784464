import { createLayout, dataSettingsOf, runDefaults } from '@murmuration/base';
import { parametersOf } from '@murmuration/onnx';
import { chooseModel } from '../../create/choose-model.ts';
import { settledDataPaths } from '../../create/data-paths.ts';
import { isPrivateRun } from '../../create/private-data.ts';
import type { Request } from '../../create/request.ts';
import { resolveModelOptions, trainingUse } from '../../create/resolve-model.ts';
import { type Recipe, withDefaults } from '../../create/settings.ts';
import { measureTexts } from '../../prepare/measure-texts.ts';
import { privateLot } from '../recipes/terms.ts';
import type { PreparedTask, Task } from './task.ts';

/** For `init`'s model. A wider one gets a lower learning rate in proportion. */
const learningRate = { peak: 2e-3, width: 128 } as const;

/**
 * Peers on a fast connection send `kMax` values per chunk. Beyond some 50 million parameters they send fewer, down to `init`'s
 * k, so that a delta has `values`, about 8 MB: every peer downloads and decodes all deltas, and keeps their undo records.
 * A host uploads them to each volunteer, so a public run has `pooledValues`, about 2 MB. Above `pooledKMax`
 * slow volunteers' languages are learned worse.
 */
const density = { kMax: 1_024, values: 12.5e6, pooledValues: 1.9e6, pooledKMax: 256 } as const;

/** With early stopping the learning rate reaches its floor after so many tokens of one peer per parameter (Hoffmann et al. 2022). */
const tokensPerParameter = 20;

/**
 * Peers with unlike text drift apart with each step that lacks the others' last deltas, so rounds are short and overlap by
 * a single step. Shorter ones lose more time to consensus than they gain.
 */
const usual = {
  name: 'language model',
  steps: 6,
  overlap: 1,
  adamw: { kind: 'adamw', beta1: 0.8, beta2: 0.99, epsilon: 1e-8 },
  delta: { feedback: 0.9, ahead: 0, momentsEvery: 32 },
} as const satisfies Recipe;

/** It does not depend on data. The benchmark `rivals` checks it. */
export function pretrainingRecipe(request: Request, parameters: number): Recipe {
  const recipe = {
    ...usual,
    // Step-ahead error feedback damps the oscillation of pools.
    ...(request.pool && { delta: { ...usual.delta, ahead: runDefaults.ahead } }),
    ...(isPrivateRun(request) && { ...privateLot, ...(request.parts && { overlap: 0 }) }),
  };
  const { width, steps, batch, accumulate, context, kMin = 1 } = withDefaults({ ...recipe, ...request });
  const floorRound = Math.ceil((tokensPerParameter * parameters) / (steps * batch * accumulate * context));
  return {
    ...recipe,
    learningRate: Number((learningRate.peak * Math.min(1, learningRate.width / width)).toPrecision(2)),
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
    (await measureTexts({ ...dataSettingsOf(request), paths: settledDataPaths(request.data) }));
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
