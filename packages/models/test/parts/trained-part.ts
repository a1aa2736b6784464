import { createRandom } from '@murmuration/base';
import { addPart, type Checkpoint, isPartWeight } from '../../src/index.ts';

/** A checkpoint with a part, as if that had been trained. */
export function withTrainedPart(checkpoint: Checkpoint, neurons = 8): Checkpoint {
  const random = createRandom('part');
  const tensors = [...addPart(checkpoint, neurons).tensors].map(([name, tensor]) => {
    if (!isPartWeight(name)) return [name, tensor] as const;
    const values = tensor.read().map((value) => value + (random.unit() - 0.5) / 4);
    return [name, { ...tensor, read: () => values }] as const;
  });
  return { ...checkpoint, tensors: new Map(tensors) };
}
