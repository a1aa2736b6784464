import { floatOf, intOf, type Model, type Node, type Tensor } from '../../onnx/model.ts';
import type { ParameterDeclaration } from '../../onnx/parameters.ts';
import { isProduct } from './lora.ts';

/** Operators that hand a product's result on as it is, or with a bias. */
const passing: ReadonlySet<string> = new Set([
  'Add',
  'Reshape',
  'Squeeze',
  'Unsqueeze',
  'Flatten',
  'Transpose',
  'Cast',
]);

/** Weights of the last product before each value. */
function outputLayers(model: Model, values: readonly string[]): ReadonlySet<string> {
  const producers = new Map(
    model.graph.nodes.flatMap((node): [string, Node][] => node.outputs.map((name) => [name, node])),
  );
  const layers = new Set<string>();
  const seen = new Set(values);
  for (const value of seen) {
    const node = producers.get(value);
    if (!node) layers.add(value);
    else if (passing.has(node.operator)) for (const input of node.inputs) seen.add(input);
    else if (isProduct(node)) for (const weight of node.inputs.slice(1, 2)) seen.add(weight);
  }
  return layers;
}

const lookedUp = (model: Model): ReadonlySet<string> =>
  new Set(
    model.graph.nodes.flatMap(({ operator, inputs }) =>
      operator === 'Gather' && inputs[0] ? [inputs[0]] : [],
    ),
  );

/** The running means and variances of nodes that normalize by the batch, each with the share that a step keeps of it. */
function statisticsOf({ graph }: Model): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const node of graph.nodes) {
    if (node.operator !== 'BatchNormalization' || intOf(node, 'training_mode', 0) === 0) continue;
    for (const name of node.inputs.slice(3, 5)) found.set(name, floatOf(node, 'momentum', 0.9));
  }
  return found;
}

/**
 * How the chosen weights, and the running statistics beside them, train; in the order of the graph. Matrices decay,
 * tables that are looked up do not; those and the layers that give `outputs` are no hidden layers.
 */
export function declareWeights(
  model: Model,
  weights: readonly Tensor[],
  outputs: readonly string[],
): readonly ParameterDeclaration[] {
  const chosen = new Set(weights);
  const statistics = statisticsOf(model);
  const tables = lookedUp(model);
  const layers = outputLayers(model, outputs);
  return model.graph.initializers.flatMap((tensor): readonly ParameterDeclaration[] => {
    const { name, shape } = tensor;
    const momentum = statistics.get(name);
    const given = { name, shape, initial: { kind: 'given' } } as const;
    if (momentum !== undefined) return [{ ...given, decays: false, update: { kind: 'average', momentum } }];
    if (!chosen.has(tensor)) return [];
    const border = shape.length === 2 && (tables.has(name) || layers.has(name));
    return [{ ...given, decays: shape.length > 1 && !tables.has(name), ...(border && { hidden: false }) }];
  });
}
