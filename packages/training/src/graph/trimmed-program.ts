import { createInputs } from '@murmuration/datasets';
import { fixDimensions } from '@murmuration/graph';
import { encoderPassTokensMax } from '../defaults.ts';
import { loadPass, mix, type PassInit } from './packed-program.ts';
import type { TrainingProgram } from './program.ts';
import { differentiateModel, refuseHuge, type TrainingGraphInit } from './training-graph.ts';
import { groupByLength, inputsOfGroup } from './trimmed-rows.ts';
import { trimmedWindows } from './trimmed-window.ts';

/**
 * As `createTrainingProgram`, for an encoder: a batch is computed in passes over texts of similar length.
 * The loss must be a mean over the rows.
 */
export async function createTrimmedTraining(
  init: PassInit & TrainingGraphInit & { readonly gradient: Float32Array },
): Promise<TrainingProgram> {
  const { runModel, sizes, gradient } = init;
  const [batch = 1, context = 1] = sizes.shapes.input_ids ?? [];
  const training = differentiateModel(runModel.model, init);
  const rowsMax = Math.min(batch, Math.ceil(encoderPassTokensMax / context));
  refuseHuge(fixDimensions(training, { batch: rowsMax, tokens: context }), init);
  const runPass = await loadPass(training, init);
  const inputs = createInputs(runModel.inputs, sizes.shapes);
  let part: Float32Array | undefined;
  return {
    inputs,
    async run() {
      let lossSum = 0;
      let done = 0;
      for (const group of groupByLength(inputs, encoderPassTokensMax)) {
        if (done > 0) part ??= new Float32Array(gradient.length);
        const into = done > 0 && part ? part : gradient;
        lossSum += group.rows.length * (await runPass(inputsOfGroup(inputs, group), into));
        done += group.rows.length;
        if (into !== gradient) mix(gradient, into, group.rows.length / done);
      }
      return lossSum / batch;
    },
  };
}

/** The same for a speech model, in one pass. */
export async function createWindowTraining(
  init: PassInit & TrainingGraphInit & { readonly gradient: Float32Array },
): Promise<TrainingProgram> {
  const { runModel, sizes, gradient } = init;
  const training = differentiateModel(runModel.model, init);
  refuseHuge(fixDimensions(training, sizes.sizes), init);
  const runPass = await loadPass(training, init);
  const inputs = createInputs(runModel.inputs, sizes.shapes);
  return { inputs, run: () => runPass(trimmedWindows(inputs), gradient) };
}
