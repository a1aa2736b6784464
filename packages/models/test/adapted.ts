import { createRandom } from '@murmuration/base';
import {
  exportModel,
  initializeParameters,
  type Model,
  type PreparedTraining,
  parametersOf,
  prepareTraining,
  trainedWeights,
} from '@murmuration/graph';
import { type Checkpoint, checkpointIn, graphOf } from '../src/index.ts';

export interface Adapted extends PreparedTraining {
  /** The forward graph, with the adapters beside the weights. */
  readonly forward: Model;
  readonly merged: Checkpoint;
}

/** A checkpoint with LoRA adapters on all hidden matrices, as if they had been trained. */
export function adapted(checkpoint: Checkpoint): Adapted {
  const prepared = prepareTraining(graphOf(checkpoint), {
    loss: { kind: 'cross-entropy' },
    trains: { kind: 'lora', rank: 2 },
    text: {},
  });
  const { model, frozen } = prepared;
  const random = createRandom('adapters');
  const parameters = initializeParameters(parametersOf(model), 'seed').map(() => (random.unit() - 0.5) / 4);
  const found = checkpointIn(model, { weights: trainedWeights(model, { parameters, frozen }).merged });
  if (!found) throw new Error('expected a checkpoint');
  const forward = exportModel(model, { parameters, frozen });
  return { ...prepared, parameters, forward, merged: { ...found, tokenizer: undefined } };
}
