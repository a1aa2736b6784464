import { deltaSettings, type RunConfig } from '@murmuration/base';
import { learningRateAt } from './learning-rate.ts';
import type { ErrorFeedback } from './parameters.ts';

/** A run's error feedback: ρ is `delta.ahead` at the peak of the learning rate, and falls with it. */
export function errorFeedbackOf(run: Pick<RunConfig, 'delta' | 'inner' | 'rounds'>): ErrorFeedback {
  const { feedback, ahead, shift } = deltaSettings(run);
  return {
    feedback,
    aheadAt: (height) => (ahead * learningRateAt(run, height)) / run.inner.learningRate,
    ...(shift && { shift }),
  };
}
