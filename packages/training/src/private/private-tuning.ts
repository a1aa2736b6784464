/**
 * How private peers step in a run whose adapters were chosen for DP-SGD. The mark lies in the graph's metadata, since a
 * setting would lock older peers out. It changes only what happens after the noise, so it cannot weaken a guarantee.
 */
import type { RunConfig } from '@murmuration/base';
import type { Model } from '@murmuration/onnx';
import { privateTuning } from '../defaults.ts';
import { planOfRun } from './private-plan.ts';

const key = 'murmuration.recipe';
const mark = 'dp-lora';

export const withPrivateTuning = (model: Model): Model => ({
  ...model,
  metadata: { ...model.metadata, [key]: mark },
});

export const hasPrivateTuning = ({ metadata }: Model): boolean => metadata[key] === mark;

/** Of the run's learning rate. The noise in the weights grows with the root of the steps, so a longer run gets less. */
export const privateRateFactor = (run: RunConfig): number =>
  privateTuning.rateFactor * Math.min(1, Math.sqrt(privateTuning.steps / planOfRun(run).steps));
