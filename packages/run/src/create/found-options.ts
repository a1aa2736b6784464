/** From settings that are named as flags to a call of `found`. */

import { publicKeyOf, type RunConfig, sizesOfRun } from '@murmuration/base';
import { type RunModel, sizesOfModel } from '@murmuration/peer';
import type { Trunk } from '@murmuration/protocol';
import { withoutUnset } from '@murmuration/recipe';
import {
  adapterDeltas,
  adapterOptimizer,
  type InnerSettings,
  optimizers,
  pooledBeta1,
} from '@murmuration/recipe/presets';
import { type FoundedRun, type FoundOptions, found } from '../govern/found.ts';
import { spareIn } from '../govern/spare-key.ts';
import { setsToFoundWith } from '../use/use-sets.ts';
import { withNamedWeights } from './class-weights.ts';
import { checkExcludedSets } from './excluded-sets.ts';
import { checkMachine } from './machine-check.ts';
import { withPixelRange } from './pixel-range.ts';
import { beginStep } from './progress.ts';
import type { Request } from './request.ts';
import { openScheduleOf, scheduleOf } from './schedule.ts';
import { type RunSettings, type TaskSettings, withDefaults, withStored } from './settings.ts';

function innerOf(options: RunSettings & TaskSettings & Pick<Request, 'pool'>): Partial<InnerSettings> {
  const { adamw = options.train?.kind === 'lora' ? adapterOptimizer : optimizers.adamw, warmupRounds } =
    options;
  const optimizer = { ...optimizers, adamw }[options.optimizer];
  return {
    optimizer: options.pool && optimizer.kind === 'adamw' ? { ...optimizer, beta1: pooledBeta1 } : optimizer,
    ...(options.decaySamples && { decaySamples: options.decaySamples }),
    schedule: options.trusted?.earlyStopping ? openScheduleOf(options) : scheduleOf(options),
    ...(warmupRounds !== undefined && { warmupRounds }),
  };
}

type Stored = Pick<RunConfig, 'name' | 'round' | 'delta' | 'aggregation' | 'inner' | 'pools'>;

/** Writes nothing. Throws `RunError` for a model that this machine cannot hold, and for bad class weights or evaluation sets. */
export async function foundOptions(
  chosen: Request & TaskSettings,
  model: RunModel,
  trunk?: Trunk,
): Promise<FoundOptions> {
  const sizes = trunk ? sizesOfRun(trunk.run) : sizesOfModel(model);
  const options = withDefaults(chosen, sizes);
  for (const founder of options.founder ?? []) publicKeyOf(founder);
  await checkExcludedSets(chosen);
  const sets = options.evaluation && (await setsToFoundWith(options.evaluation));
  await checkMachine(sizes, options, model.data.kind === 'own' ? 'external-trainer' : 'training');
  // `found` takes the groups `round` and `delta` flat.
  const { round, delta, aggregation, inner, pools = {}, ...stored } = withStored({} as Stored, options);
  const { rule, ...defence } = aggregation;
  return {
    ...stored,
    ...round,
    ...delta,
    aggregation: rule,
    defence: { ...defence, ...(!options.trusted && { clipHistory: true }) },
    directory: options.directory,
    ...(trunk && { trunk }),
    ...(options.founder && { coFounders: options.founder }),
    ...(options.address && { addresses: options.address }),
    closed: options.closed,
    ...(options.trusted && { trusted: options.trusted }),
    ...(options.pool ? { pool: options.pool, pools } : {}),
    ...(options.sites && { sites: options.sites }),
    ...(options.fineTuning && { fineTuning: options.fineTuning }),
    ...(sets && { evaluation: { every: options.evaluateEvery, sets } }),
    inner: { ...inner, ...innerOf(options) },
    model: await withPixelRange(
      options.classWeights ? await withNamedWeights(model, options.classWeights) : model,
      options.pixelRange,
    ),
    ...(options.train?.kind === 'lora' && adapterDeltas),
    ...options.delta,
    set: { ...options.rules, ...withoutUnset(options.set ?? {}) },
  };
}

/** All ids begin alike. */
const idBeginning = '12D3KooW';

/** The id of a spare key that was made elsewhere, or of the one in a file. */
function spareOf(given: string): string {
  if (!given.startsWith(idBeginning)) return spareIn(given).peer;
  publicKeyOf(given);
  return given;
}

/** Creates the run, and the request's spare keys. */
export const foundWith = (options: FoundOptions, request: Request): Promise<FoundedRun> =>
  found({
    ...options,
    spares: request.spare?.map(spareOf) ?? [],
    signal: request.signal,
    onProgress: beginStep(request, 'storing', 'weights'),
  });
