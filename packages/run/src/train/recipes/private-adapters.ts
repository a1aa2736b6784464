/**
 * LoRA for DP-SGD. Clipping gives each example one unit of gradient, and the late MLPs use it best: there examples with the
 * same answer agree most. Attention and the last layer have sharp directions, in which noise does the most harm.
 */

import { learningRate, privateAdapters } from '@murmuration/recipe/presets';
import type { Request } from '../../create/request.ts';
import type { RunSettings } from '../../create/settings.ts';
import type { ModelSize } from './fine-tuning-plan.ts';

type Settings = Pick<RunSettings, 'train' | 'batch' | 'accumulate' | 'learningRate' | 'schedule' | 'rounds'>;

/** These settings work only together, so a founder who sets the adapters or their optimizer gets none of them. */
export function privateAdaptersOf(request: Request, { mlps = [], width }: ModelSize): Settings | undefined {
  const { privacy, askPrivacy, sites, strangers, pool, train, optimizer } = request;
  const { layersMin, fromDepth, rank, scale, lot, rate, rounds } = privateAdapters;
  const isSet = train ?? optimizer ?? request.learningRate;
  if (!(privacy || askPrivacy?.asked) || isSet || sites || strangers || pool || mlps.length < layersMin)
    return undefined;
  const targets = mlps.slice(Math.floor(fromDepth * mlps.length), -1).flat();
  return {
    ...lot,
    train: { kind: 'lora', rank, alpha: scale * rank, targets },
    learningRate: Number((rate * Math.min(1, learningRate.width / width)).toPrecision(2)),
    schedule: 'wsd',
    rounds,
  };
}
