import { float } from '../../onnx/model.ts';
import type { Backward } from '../backward.ts';
import type { LoweringContext } from './lowering.ts';

/** What adds nodes: the graph itself, or a body inside it. */
export type AddNode = Backward['op'];

/** Adds the nodes of an activation. */
export type Activation = (op: AddNode, x: string, number: (value: number) => string) => string;

/** Default settings; absent where the activation has none, and takes none from the node's list. */
interface Settings {
  readonly alpha?: number;
  readonly beta?: number;
}

/** The activations that recurrent operators name, with onnxruntime's default settings. */
const activations: Readonly<Record<string, Settings>> = {
  Relu: {},
  Tanh: {},
  Sigmoid: {},
  Softsign: {},
  Softplus: {},
  LeakyRelu: { alpha: 0.01 },
  Elu: { alpha: 1 },
  ThresholdedRelu: { alpha: 0 },
  HardSigmoid: { alpha: 0.2, beta: 0.5 },
  Affine: { alpha: 0, beta: 0 },
  ScaledTanh: { alpha: 0, beta: 0 },
};

/** All but two are operators of their own. */
function activation(name: string, settings: Settings): Activation {
  const { alpha = 0, beta = 0 } = settings;
  if (name === 'Affine') return (op, x, number) => op('Add', [op('Mul', [x, number(alpha)]), number(beta)]);
  if (name === 'ScaledTanh')
    return (op, x, number) => op('Mul', [op('Tanh', [op('Mul', [x, number(beta)])]), number(alpha)]);
  const attributes = Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, float(value)]));
  return (op, x) => op(name, [x], attributes);
}

/**
 * The activations of a recurrent operator, one list per direction. Those that have settings take them in turn from
 * the node's lists `activation_alpha` and `activation_beta`, as onnxruntime does.
 */
export function activationsOf(
  context: LoweringContext,
  defaults: readonly string[],
  directions: number,
): readonly (readonly Activation[])[] {
  const { attributes } = context.node;
  const named = attributes.activations;
  const once = Array.from({ length: directions }, () => defaults).flat();
  const names = named?.kind === 'texts' && named.value.length > 0 ? named.value : once;
  if (names.length !== once.length)
    context.refuse(`expected ${once.length} activations, got ${names.length}`);
  const listOf = (name: string): number[] => {
    const list = attributes[name];
    return list?.kind === 'floats' ? [...list.value] : [];
  };
  const alphas = listOf('activation_alpha');
  const betas = listOf('activation_beta');
  const all = names.map((given): Activation => {
    const found = Object.entries(activations).find(([name]) => name.toLowerCase() === given.toLowerCase());
    const [name, { alpha, beta }] = found ?? context.refuse(`the activation ${given} is not supported`);
    return activation(name, {
      ...(alpha !== undefined && { alpha: alphas.shift() ?? alpha }),
      ...(beta !== undefined && { beta: betas.shift() ?? beta }),
    });
  });
  return Array.from({ length: directions }, (_, direction) =>
    all.slice(direction * defaults.length, (direction + 1) * defaults.length),
  );
}
