import type { RunConfig } from '@murmuration/base';
import { createForwardPass, type OpenedRun } from '@murmuration/training';
import type { LossProgram } from '../evaluation.ts';
import { type MetricsTally, measureOf } from './metrics-tally.ts';

/** One forward pass for both the loss and the metrics. */
export interface MeasuringPass {
  /** A program that returns the loss, and tallies the predictions of all batches that it runs. A model that has diverged gets no metrics. */
  begin(): LossProgram & Pick<MetricsTally, 'metrics'>;
}

/** `undefined` for a model that has only a loss. */
export async function createMeasuringPass(
  init: Pick<OpenedRun, 'runModel' | 'frozen'> & { readonly run: RunConfig; readonly threads: number },
): Promise<MeasuringPass | undefined> {
  const { run, runModel } = init;
  const measure = measureOf(runModel, run.data);
  if (!measure) return undefined;
  const pass = await createForwardPass(init, ['loss', measure.predictions]);
  return {
    begin() {
      const tally = measure.createTally();
      let areFinite = true;
      return {
        async run(parameters, inputs, groups) {
          const [loss, predictions] = (await pass(parameters, inputs)) as [Float32Array, Float32Array];
          areFinite &&= predictions.every(Number.isFinite);
          if (areFinite) tally.add(predictions, inputs, groups);
          return loss;
        },
        metrics: () => (areFinite ? tally.metrics() : {}),
      };
    },
  };
}
