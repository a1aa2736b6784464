/** The training settings of a transformer that is trained from scratch. None depends on data. The benchmark `rivals` checks them. */
import { type RunConfigInput, runDefaults } from '@murmuration/base';
import type { TrainOptions } from '../terms/train-options.ts';

/** For `init`'s model. A wider one gets a lower learning rate in proportion. */
const learningRate = { peak: 2e-3, width: 128 } as const;

/**
 * Peers on a fast connection send `kMax` values per chunk. Beyond some 50 million parameters they send fewer, down to `init`'s
 * k, so that a delta has `values`, about 8 MB: every peer downloads and decodes all deltas, and keeps their undo records.
 */
const density = { kMax: 1_024, values: 12.5e6 } as const;

/** With early stopping the learning rate reaches its floor after so many tokens of one peer per parameter (Hoffmann et al. 2022). */
const tokensPerParameter = 20;

export const adamw = { kind: 'adamw', beta1: 0.8, beta2: 0.99, epsilon: 1e-8 } as const;

export const deltaRecipe = { feedback: 0.9, ahead: 0, momentsEvery: 32 } as const;

/**
 * Peers with unlike text drift apart with each step that lacks the others' last deltas, so rounds are short and overlap by
 * a single step. Shorter ones lose more time to consensus than they gain.
 */
export const freshOptions = ({ width }: Pick<TrainOptions, 'width'>): Partial<TrainOptions> => ({
  name: 'language model',
  steps: 6,
  overlap: 1,
  learningRate: Number((learningRate.peak * Math.min(1, learningRate.width / width)).toPrecision(2)),
});

/** The largest k of the run. */
export const densestK = (parameters: number): number =>
  Math.min(density.kMax, Math.max(runDefaults.k, Math.round((4_096 * density.values) / parameters)));

/** The schedule of a run with early stopping, whose last round is unknown. */
export function openEndedSchedule(
  parameters: number,
  roundTokens: number,
): RunConfigInput['inner']['schedule'] {
  return {
    ...runDefaults.inner.schedule,
    floorRound: Math.ceil((tokensPerParameter * parameters) / roundTokens),
  };
}
