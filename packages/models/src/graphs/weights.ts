import type { GraphBuilder } from '@murmuration/graph';
import type { Checkpoint, CheckpointTensor } from '../checkpoint.ts';
import { CheckpointError } from '../errors.ts';

/** A checkpoint's weights on their way into a graph. */
export interface Weights {
  has(name: string): boolean;
  /** Its sizes; throws `CheckpointError` `bad-checkpoint` when it is not there. */
  shapeOf(name: string): readonly number[];
  /**
   * The initializer that has a weight's values and its name; one however often it is asked for. Throws
   * `CheckpointError` `bad-checkpoint` for a weight that is not there or has another shape.
   */
  take(name: string, shape: readonly number[]): string;
  /** Checks a weight and counts it as taken, without reading it. Throws as `take`. */
  claim(name: string, shape: readonly number[]): CheckpointTensor;
  /** Names of the weights that nobody took. */
  left(): readonly string[];
}

/** Reads each weight when the graph first wants it. */
export function createWeights({ tensors }: Checkpoint, graph: GraphBuilder): Weights {
  const taken = new Set<string>();
  const stored = new Set<string>();
  const find = (name: string) => {
    const tensor = tensors.get(name);
    if (tensor) return tensor;
    throw new CheckpointError(
      `The model has no weight ${name}. Check that the weights and config.json belong to the same model.`,
      {
        code: 'bad-checkpoint',
        name,
      },
    );
  };
  const claim = (name: string, shape: readonly number[]): CheckpointTensor => {
    const tensor = find(name);
    if (tensor.shape.join() !== shape.join())
      throw new CheckpointError(
        `The weight ${name} has shape [${tensor.shape}], but config.json implies [${shape}]. ` +
          'Check that both belong to the same model.',
        { code: 'bad-checkpoint', name, shape: tensor.shape, expected: shape },
      );
    taken.add(name);
    return tensor;
  };
  return {
    has: (name) => tensors.has(name),
    shapeOf: (name) => find(name).shape,
    claim,
    take(name, shape) {
      if (!stored.has(name))
        graph.initializer({ name, type: 'float32', shape, data: claim(name, shape).read() });
      stored.add(name);
      return name;
    },
    left: () => [...tensors.keys()].filter((name) => !taken.has(name)),
  };
}
