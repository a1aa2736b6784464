import type { RunConfig } from '@murmuration/base';
import type { Inputs } from '@murmuration/datasets';
import type { OpenedRun } from '@murmuration/training';
import type { LossProgram } from '../evaluation.ts';
import { type MetricsTally, measureOf } from './metrics-tally.ts';

/**
 * A program that returns the loss, and tallies the predictions of all batches that it runs. A model that has only a
 * loss, or has diverged, gets no metrics.
 */
export function createMeasuringPass(
  { run, runModel }: Pick<OpenedRun, 'runModel'> & { readonly run: RunConfig },
  forward: (inputs: Inputs, outputs: readonly string[]) => Promise<readonly Float32Array[]>,
): LossProgram & Pick<MetricsTally, 'metrics'> {
  const measure = measureOf(runModel, run.data);
  const outputs = measure ? ['loss', measure.predictions] : ['loss'];
  let tally = measure?.createTally();
  return {
    async run(_, inputs, groups) {
      const [loss, predictions] = await forward(inputs, outputs);
      if (predictions?.every(Number.isFinite)) tally?.add(predictions, inputs, groups);
      else tally = undefined;
      return loss as Float32Array;
    },
    metrics: () => tally?.metrics() ?? {},
  };
}
