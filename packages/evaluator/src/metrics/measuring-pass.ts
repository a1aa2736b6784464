import type { RunConfig } from '@murmuration/base';
import { type TaskTraits, taskTraitsOf } from '@murmuration/base/internal';
import { createForwardPass, type ForwardProgram, type OpenedRun } from '@murmuration/training';
import { createMetricsTally, type MetricsTally } from './metrics-tally.ts';
import { predictionHeadOf } from './prediction-head.ts';

/** One forward pass for both the loss and the metrics. */
export interface MeasuringPass {
  /** A program that returns the loss, and tallies the predictions of all batches that it runs. */
  begin(): ForwardProgram & Pick<MetricsTally, 'metrics'>;
}

const headFinders: Readonly<Record<TaskTraits['metrics'], typeof predictionHeadOf>> = {
  none: () => undefined,
  predictions: predictionHeadOf,
};

/** `undefined` unless the model is a classifier or a regression. */
export async function createMeasuringPass(
  init: Pick<OpenedRun, 'runModel' | 'frozen'> & { readonly run: RunConfig; readonly threads: number },
): Promise<MeasuringPass | undefined> {
  const { run, runModel } = init;
  const head = headFinders[taskTraitsOf(run.data).metrics](runModel.model, runModel.inputs);
  if (!head) return undefined;
  const pass = await createForwardPass(init, ['loss', head.predictions]);
  return {
    begin() {
      const { add, metrics } = createMetricsTally(head, run.data);
      return {
        async run(parameters, inputs) {
          const [loss, predictions] = (await pass(parameters, inputs)) as [Float32Array, Float32Array];
          add(predictions, inputs);
          return loss;
        },
        metrics,
      };
    },
  };
}
