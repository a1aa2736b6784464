/**
 * LoRA for DP-SGD. Clipping gives each example one unit of gradient, and the late MLPs use it best: there examples with the
 * same answer agree most. Attention and the last layer have sharp directions, in which noise does the most harm.
 */

import { isDeepStrictEqual } from 'node:util';
import { learningRate, privateAdapters } from '@murmuration/recipe/presets';
import { notify } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { flagOf, type TaskSettings } from '../../create/settings.ts';
import { type ModelSize, scaleShareOf } from './fine-tuning-plan.ts';

/** These settings work only together, so a founder who chooses other adapters or another optimizer gets none of them. */
export function privateAdaptersOf(request: Request, model: ModelSize): TaskSettings | undefined {
  const { mlps = [], width } = model;
  const { privacy, askPrivacy, sites, strangers, pool } = request;
  const { layersMin, fromDepth, rank, scale, lot, rate, rounds } = privateAdapters;
  if (!(privacy || askPrivacy?.asked) || sites || strangers || pool || mlps.length < layersMin)
    return undefined;
  const targets = mlps.slice(Math.floor(fromDepth * mlps.length), -1).flat();
  const tuned = {
    train: { kind: 'lora', rank, alpha: scaleShareOf(model) * scale * rank, targets },
    optimizer: 'adamw',
    learningRate: Number((rate * Math.min(1, learningRate.width / width)).toPrecision(2)),
  } as const;
  const [other] =
    Object.entries(tuned).find(([key, value]) => !isDeepStrictEqual(Object(request)[key] ?? value, value)) ??
    [];
  if (!other) return { ...lot, ...tuned, schedule: 'wsd', rounds, isMadeForPrivacy: true };
  notify(
    request,
    `Warning: ${flagOf(other)} replaces the whole recipe for differential privacy, whose values work only together. ` +
      'To change just one of them, use --set.',
  );
  return undefined;
}
