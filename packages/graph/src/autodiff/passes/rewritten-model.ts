import { createGraphBuilder } from '../../onnx/graph-builder.ts';
import type { Graph, Model } from '../../onnx/model.ts';
import { pruneModel } from '../../onnx/prune.ts';

type Rewrite = Partial<Pick<Graph, 'nodes' | 'initializers'>>;

/** The model with other nodes or initializers, without what its outputs no longer need. */
export function rewrittenModel(model: Model, rewrite: Rewrite): Model {
  const outputs = model.graph.outputs.map(({ name }) => name);
  return pruneModel({ ...model, graph: { ...model.graph, ...rewrite } }, outputs);
}

/** The same for a rewrite that adds fused operators: the model declares their operator set. */
export function fusedModel(model: Model, rewrite: Rewrite): Model {
  const graph = { ...model.graph, ...rewrite };
  return rewrittenModel(createGraphBuilder(graph.name, { ...model, graph }).model(), {});
}
