import type { Model, Node } from './model.ts';
import { allNames, renameGraph } from './subgraphs.ts';

/** Names that exporters of PyTorch make up for weights that they have changed: transposed, most of them. */
const madeUp = /^(onnx::\w+|val_\d+|\d+)$/;

/** What modules call the inputs of the operators that they become. */
const inputNames: Readonly<Record<string, readonly string[]>> = {
  MatMul: ['weight', 'weight'],
  Gemm: ['', 'weight', 'bias'],
  Conv: ['', 'weight', 'bias'],
  ConvTranspose: ['', 'weight', 'bias'],
  Add: ['bias', 'bias'],
  Gather: ['weight'],
  LSTM: ['', 'weight_ih', 'weight_hh', 'bias'],
  GRU: ['', 'weight_ih', 'weight_hh', 'bias'],
  RNN: ['', 'weight_ih', 'weight_hh', 'bias'],
};

/** The module of a node: the older exporter has it in names such as `/layers.0/mlp/MatMul`. */
const moduleOf = ({ module, name }: Node): string =>
  module ?? (name.startsWith('/') ? name.split('/').slice(1, -1).join('.') : '');

/**
 * Gives weights with made-up names those that PyTorch knows them by, `layers.0.mlp.up_proj.weight`, after the module
 * that first uses them. The old name stays as their alias.
 */
export function nameWeights(model: Model): Model {
  const { graph } = model;
  const nameless = new Set(
    graph.initializers.flatMap(({ name, type, shape }) =>
      madeUp.test(name) && type.startsWith('float') && shape.length > 0 ? [name] : [],
    ),
  );
  if (nameless.size === 0) return model;
  const taken = new Set(allNames(graph));
  const names = new Map<string, string>();
  for (const node of graph.nodes)
    node.inputs.forEach((input, index) => {
      const own = Object.hasOwn(inputNames, node.operator) ? inputNames[node.operator]?.[index] : '';
      const module = moduleOf(node);
      const name = `${module}.${own}`;
      if (!own || module === '' || !nameless.has(input) || names.has(input) || taken.has(name)) return;
      taken.add(name);
      names.set(input, name);
    });
  const initializers = graph.initializers.map((tensor) =>
    names.has(tensor.name) ? { ...tensor, alias: tensor.name } : tensor,
  );
  return { ...model, graph: renameGraph({ ...graph, initializers }, (name) => names.get(name) ?? name) };
}
