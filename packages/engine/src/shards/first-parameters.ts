import { copyVector, type Head, nameOfVector } from '@murmuration/delta';
import {
  amendedGenesis,
  checkSeeded,
  firstParameters,
  type RunModel,
  seededPieces,
  type TrainingInit,
} from '@murmuration/training';
import { withNamedFile, writeValues } from './file-vectors.ts';

/** Makes a head's θ that of the run's genesis. Throws as `firstParameters`. */
export function fillFirstParameters(
  { runner, parameters }: Head,
  init: TrainingInit,
  runModel: RunModel,
): void {
  const amended = amendedGenesis(init);
  const { seed } = init.run.initial;
  const { path, tensors } = amended ?? { ...init.run.initial, path: init.weights?.initial };
  if (seed !== undefined && !amended) {
    let start = 0;
    for (const piece of seededPieces(runModel, seed)) {
      writeValues(parameters, start, piece);
      start += piece.length;
    }
    checkSeeded(init.run, nameOfVector(runner, parameters).cid);
  } else if (path === undefined) writeValues(parameters, 0, firstParameters(init, runModel));
  else
    withNamedFile(runner, { path, length: parameters.length, tensors }, (values) =>
      copyVector(runner, values, parameters),
    );
}
