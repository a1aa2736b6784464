/** Small models for gradients by unit, with values for their weights. */
import { createRandom } from '@murmuration/base';
import {
  createGraphBuilder,
  float,
  type GraphBuilder,
  int,
  type Model,
  type Tensor,
} from '@murmuration/graph';
import { tensor } from '../run-model.ts';

/** Values between −limit and limit, the same for each seed. */
export function randomTensor(shape: readonly number[], seed: string, limit = 1): Tensor {
  const random = createRandom(seed);
  const count = shape.reduce((product, size) => product * size, 1);
  return tensor(
    shape,
    Array.from({ length: count }, () => limit * (2 * random.unit() - 1)),
  );
}

/** Whole numbers below a limit. */
export function randomTokens(shape: readonly number[], below: number, seed: string): Tensor {
  const random = createRandom(seed);
  const count = shape.reduce((product, size) => product * size, 1);
  return tensor(
    shape,
    Array.from({ length: count }, () => random.below(below)),
    'int64',
  );
}

/** A graph under construction, and the weights that it has so far. */
export interface Building {
  readonly graph: GraphBuilder;
  readonly weights: Record<string, Tensor>;
  /** Declares a trained weight. */
  weight(name: string, shape: readonly number[]): string;
}

/** A model whose node `loss` is the last one that `build` adds. */
export function modelOf(build: (building: Building) => void): {
  readonly model: Model;
  readonly weights: Readonly<Record<string, Tensor>>;
} {
  const graph = createGraphBuilder('small');
  const weights: Record<string, Tensor> = {};
  build({
    graph,
    weights,
    weight(name, shape) {
      weights[name] = randomTensor(shape, name);
      return graph.input(name, 'float32', shape);
    },
  });
  graph.output('loss', 'float32', []);
  return { model: graph.model(), weights };
}

/** Two layers with biases around a normalization, and a cross-entropy over `targets`; −100 does not count. */
export const classifier = (classes: number) =>
  modelOf(({ graph, weight }) => {
    const x = graph.input('x', 'float32', ['batch', 'positions', 5]);
    const targets = graph.input('targets', 'int64', ['batch', 'positions']);
    const wide = graph.node('Add', [
      graph.node('MatMul', [x, weight('first', [5, 6])]),
      weight('firstBias', [6]),
    ]);
    const normal = graph.node(
      'LayerNormalization',
      [graph.node('Gelu', [wide]), weight('gain', [6]), weight('bias', [6])],
      {
        epsilon: float(1e-5),
      },
    );
    const rows = graph.node('Reshape', [normal, graph.int64s([-1, 6])]);
    const scores = graph.node('Gemm', [rows, weight('last', [classes, 6]), weight('lastBias', [classes])], {
      transB: int(1),
    });
    const flat = graph.node('Reshape', [targets, graph.int64s([-1])]);
    graph.node('SoftmaxCrossEntropyLoss', [scores, flat], { ignore_index: int(-100) }, 'loss');
  });
