import { copyVector, type Head } from '@murmuration/parameters';
import { firstParameters, type RunModel, type TrainingInit } from '@murmuration/training';
import { withNamedFile, writeValues } from './file-vectors.ts';

/** Makes a head's θ the run's θ₀. Throws as `firstParameters`. */
export function fillFirstParameters(
  { runner, parameters }: Head,
  init: TrainingInit,
  runModel: RunModel,
): void {
  const { seed, tensors } = init.run.initial;
  const path = init.weights?.initial;
  if (seed !== undefined || path === undefined) writeValues(parameters, 0, firstParameters(init, runModel));
  else
    withNamedFile(runner, { path, length: parameters.length, tensors }, (values) =>
      copyVector(runner, values, parameters),
    );
}
