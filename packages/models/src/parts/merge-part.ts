import { countOf } from '@murmuration/graph';
import type { CheckpointTensor, ModelHeader, Values } from '../checkpoint.ts';
import { computed } from '../computed-tensors.ts';
import { hasPart, isPartWeight, partPrefix } from '../part-names.ts';
import { type FeedForwardWeight, feedForwardWeights, widerConfig } from './feed-forward.ts';

/** The part's neurons behind the trunk's. */
function joined({ tensor, axis, halves }: FeedForwardWeight, part: Values): CheckpointTensor {
  const shape = tensor.shape.with(axis, (tensor.shape[axis] ?? 0) + (part.shape[axis] ?? 0));
  const runs = halves * countOf(shape.slice(0, axis));
  return computed(shape, () => {
    const sources = [tensor.read(), part.read()];
    const all = new Float32Array(countOf(shape));
    for (let run = 0, at = 0; run < runs; run++)
      for (const source of sources) {
        const length = source.length / runs;
        all.set(source.subarray(run * length, (run + 1) * length), at);
        at += length;
      }
    return all;
  });
}

/** A trunk with its part as an ordinary dense model with wider feed-forward layers. Any other model stays as it is. */
export function mergePart<Model extends ModelHeader>(model: Model): Model {
  if (!hasPart(model)) return model;
  const tensors = new Map([...model.tensors].filter(([name]) => !isPartWeight(name)));
  let neurons = 0;
  for (const weight of feedForwardWeights(model)) {
    const part = model.tensors.get(partPrefix + weight.name) as Values;
    neurons = (part.shape[weight.axis] ?? 0) / weight.halves;
    tensors.set(weight.name, joined(weight, part));
  }
  return { ...model, config: widerConfig(model, neurons), tensors };
}
