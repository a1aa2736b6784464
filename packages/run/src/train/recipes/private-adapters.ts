/**
 * LoRA for DP-SGD. Clipping gives each example one unit of gradient, and the MLPs of the upper half use it best: there examples with the
 * same answer agree most. Attention and the last layer have sharp directions, in which noise does the most harm.
 */

import { isDeepStrictEqual } from 'node:util';
import { countOf } from '@murmuration/graph';
import { adamw, learningRate, privateAdapters, whitenedAdapters } from '@murmuration/recipe/presets';
import { warn } from '../../create/progress.ts';
import type { Request } from '../../create/request.ts';
import { flagOf, type TaskSettings } from '../../create/settings.ts';
import { type ModelSize, scaleShareOf } from './fine-tuning-plan.ts';

type Adapters = Required<Pick<TaskSettings, 'train' | 'learningRate'>> & TaskSettings;

function randomAdaptersOf(model: ModelSize): Adapters {
  const { mlps = [], width } = model;
  const { fromDepth, rank, scale, lot, rate, rounds } = privateAdapters;
  const targets = mlps.slice(Math.floor(fromDepth * mlps.length), -1).flat();
  return {
    ...lot,
    train: { kind: 'lora', rank, alpha: scaleShareOf(model) * scale * rank, targets },
    learningRate: Number((rate * Math.min(1, learningRate.width / width)).toPrecision(2)),
    rounds,
  };
}

/** Whitening scales A to the model, so alpha and the learning rate are the same for all. */
function whitenedAdaptersOf({ mlps = [] }: ModelSize): Adapters {
  const { depths, rank, lot, rate, beta1, rounds, decayShare, deltas, rules } = whitenedAdapters;
  const layers = mlps.slice(...depths.map((depth) => Math.floor(depth * mlps.length)));
  const targets = layers.flatMap((names) => names.slice(-1));
  return {
    ...lot,
    ...deltas,
    train: { kind: 'lora', rank, alpha: rank, targets },
    learningRate: rate,
    adamw: { ...adamw, beta1 },
    weightDecay: 0,
    rounds,
    decayShare,
    rules,
    isWhitened: true,
  };
}

/** These settings work only together, so a founder who chooses other adapters or another optimizer gets none of them. */
export function privateAdaptersOf(request: Request, model: ModelSize): TaskSettings | undefined {
  const { mlps = [], shapes, part } = model;
  const { privacy, askPrivacy, sites, strangers, pool } = request;
  if (
    !(privacy || askPrivacy?.asked) ||
    sites ||
    strangers ||
    pool ||
    mlps.length < privateAdapters.layersMin
  )
    return undefined;
  const weights = shapes.reduce((sum, shape) => sum + countOf(shape), 0);
  const usual = (part || weights > whitenedAdapters.weightsMax ? randomAdaptersOf : whitenedAdaptersOf)(
    model,
  );
  const tuned = { train: usual.train, optimizer: 'adamw', learningRate: usual.learningRate } as const;
  const [other] =
    Object.entries(tuned).find(([key, value]) => !isDeepStrictEqual(Object(request)[key] ?? value, value)) ??
    [];
  if (!other) return { ...usual, ...tuned, schedule: 'wsd', isMadeForPrivacy: true };
  warn(
    request,
    `${flagOf(other)} replaces the whole recipe for differential privacy, whose values work only together. ` +
      'To change just one of them, use --set.',
  );
  return undefined;
}
