import { type GraphBuilder, text } from '@murmuration/onnx';
import { CheckpointError } from '../errors.ts';

/** Adds an activation to a graph and gives its value. */
export type Activation = (graph: GraphBuilder, x: string) => string;

const gelu =
  (approximate: 'none' | 'tanh'): Activation =>
  (graph, x) =>
    graph.node('Gelu', [x], { approximate: text(approximate) });

const silu: Activation = (graph, x) => graph.node('Mul', [x, graph.node('Sigmoid', [x])]);

/** By the names of `transformers`. */
const activations: Readonly<Record<string, Activation>> = {
  silu,
  swish: silu,
  gelu: gelu('none'),
  gelu_new: gelu('tanh'),
  gelu_fast: gelu('tanh'),
  gelu_pytorch_tanh: gelu('tanh'),
  relu: (graph, x) => graph.node('Relu', [x]),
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
