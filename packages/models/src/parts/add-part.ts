import { createRandom } from '@murmuration/base';
import { countOf } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor, ModelHeader } from '../checkpoint.ts';
import { computed } from '../computed-tensors.ts';
import { partPrefix } from '../part-names.ts';
import { type FeedForwardWeight, feedForwardWeights, widerConfig } from './feed-forward.ts';

const rootMeanSquare = (values: Float32Array): number =>
  Math.sqrt(values.reduce((sum, value) => sum + value * value, 0) / values.length);

function newWeight(weight: FeedForwardWeight, neurons: number): CheckpointTensor {
  const { name, tensor, axis, halves, role } = weight;
  const shape = tensor.shape.with(axis, halves * neurons);
  let limit: number | undefined;
  return computed(shape, () => {
    const values = new Float32Array(countOf(shape));
    if (role !== 'input') return values;
    limit ??= Math.sqrt(3) * rootMeanSquare(tensor.read());
    const [random, bound] = [createRandom(name), limit];
    return values.map(() => bound * (2 * random.unit() - 1));
  });
}

/**
 * The checkpoint with an untrained part of so many neurons in each layer. Its input weights are random, at the scale of
 * the trunk's, and its output weights are zero, so the model computes what it did. Throws `CheckpointError` `unfit` for an
 * architecture whose config cannot describe the wider layers.
 */
export function addPart(checkpoint: Checkpoint, neurons: number): Checkpoint {
  widerConfig(checkpoint, neurons);
  const added = feedForwardWeights(checkpoint).map(
    (weight) => [partPrefix + weight.name, newWeight(weight, neurons)] as const,
  );
  return { ...checkpoint, tensors: new Map([...checkpoint.tensors, ...added]) };
}

/** The parameters that a part has for each of its neurons in a layer, over all layers. */
export const parametersPerNeuron = (header: ModelHeader): number =>
  feedForwardWeights(header).reduce(
    (sum, { tensor, axis, halves }) => sum + countOf(tensor.shape.with(axis, halves)),
    0,
  );

/** GGUF quantizes rows in blocks of so many values. */
const neuronUnit = 32;

/** The neurons of a part with about so many parameters. */
export const neuronsFor = (header: ModelHeader, parameters: number): number =>
  neuronUnit * Math.max(1, Math.round(parameters / parametersPerNeuron(header) / neuronUnit));
