import { type GraphBuilder, text } from '@murmuration/graph';
import { CheckpointError } from '../errors.ts';
import type { Weights } from './weights.ts';

/** A graph under construction, and the weights that its nodes may read. */
export interface WeightedGraph {
  readonly graph: GraphBuilder;
  readonly weights: Weights;
  /**
   * Numbers that no training changes: one without dimensions, or a list. As initializers they would count as weights.
   */
  constant(values: number | readonly number[]): string;
}

/** Adds an activation of the layer with this name to a graph and gives its value. */
export type Activation = (building: WeightedGraph, x: string, layer: string) => string;

const gelu =
  (approximate: 'none' | 'tanh'): Activation =>
  ({ graph }, x) =>
    graph.node('Gelu', [x], { approximate: text(approximate) });

const silu: Activation = ({ graph }, x) => graph.node('Mul', [x, graph.node('Sigmoid', [x])]);

/** xIELU: βx + αp·x² above 0, and βx + αn·(exp(min(x, ε)) − 1 − x) below. Each layer learns its αp and αn. */
const xielu: Activation = ({ graph, weights, constant }, x, layer) => {
  const own = (name: string, shape: readonly number[]): string =>
    weights.take(`${layer}mlp.act_fn.${name}`, shape);
  const beta = own('beta', []);
  const positive = graph.node('Softplus', [own('alpha_p', [1])]);
  const negative = graph.node('Add', [beta, graph.node('Softplus', [own('alpha_n', [1])])]);
  const above = graph.node('Mul', [graph.node('Mul', [x, x]), positive]);
  const curve = graph.node('Sub', [graph.node('Exp', [graph.node('Min', [x, own('eps', [])])]), constant(1)]);
  const below = graph.node('Mul', [graph.node('Sub', [curve, x]), negative]);
  const bent = graph.node('Where', [graph.node('Greater', [x, constant(0)]), above, below]);
  return graph.node('Add', [bent, graph.node('Mul', [x, beta])]);
};

/** By the names of `transformers`. */
const activations: Readonly<Record<string, Activation>> = {
  silu,
  swish: silu,
  gelu: gelu('none'),
  gelu_new: gelu('tanh'),
  gelu_fast: gelu('tanh'),
  gelu_pytorch_tanh: gelu('tanh'),
  relu: ({ graph }, x) => graph.node('Relu', [x]),
  xielu,
};

/** Throws `CheckpointError` `unknown-architecture` for a name that is not known. */
export function activationOf(name: string): Activation {
  const activation = Object.hasOwn(activations, name) ? activations[name] : undefined;
  if (activation) return activation;
  throw new CheckpointError(
    `config.json: the activation ${name} is not supported (supported: ` +
      `${Object.keys(activations).join(', ')}). Choose another model.`,
    { code: 'unknown-architecture', activation: name },
  );
}
