import { createGraphBuilder, type GraphBuilder } from '../../onnx/graph-builder.ts';
import type { Graph, Model, Node } from '../../onnx/model.ts';
import { pruneModel } from '../../onnx/prune.ts';
import { allNames } from '../../onnx/subgraphs.ts';

/** Rewrites a model into one that computes the same; the parameters are the values by which it is differentiated. */
export type Pass = (model: Model, parameters: readonly string[]) => Model;

/** One pass after the other. */
export const runPasses = (model: Model, passes: readonly Pass[], parameters: readonly string[]): Model =>
  passes.reduce((result, pass) => pass(result, parameters), model);

/** Gives names that a graph does not have yet, each once: the stem itself, or the stem with a number behind it. */
export function freshNames(graph: Graph): (stem: string) => string {
  const taken = new Set(allNames(graph));
  return (stem) => {
    let name = stem;
    for (let count = 1; taken.has(name); count++) name = `${stem}_${count}`;
    taken.add(name);
    return name;
  };
}

/** A builder for the constants that a pass adds; it has the model's initializers, and no nodes. */
export const constantsFor = (model: Model): GraphBuilder =>
  createGraphBuilder(model.graph.name, { ...model, graph: { ...model.graph, nodes: [] } });

/** The model with other nodes and their constants, without what its outputs no longer need. */
export function rewrittenModel(model: Model, nodes: readonly Node[], constants?: GraphBuilder): Model {
  const { initializers } = constants?.graph() ?? model.graph;
  const outputs = model.graph.outputs.map(({ name }) => name);
  return pruneModel({ ...model, graph: { ...model.graph, nodes, initializers } }, outputs);
}

/** Whether a pass has left every node as it was. */
export const isUnchanged = ({ graph }: Model, nodes: readonly Node[]): boolean =>
  nodes.length === graph.nodes.length && nodes.every((node, index) => node === graph.nodes[index]);

/** As `rewrittenModel`, if fused operators were put in: the model declares their operator set. */
export function fusedModel(model: Model, nodes: readonly Node[], constants?: GraphBuilder): Model {
  if (isUnchanged(model, nodes)) return model;
  const graph = { ...model.graph, nodes };
  return rewrittenModel(createGraphBuilder(graph.name, { ...model, graph }).model(), nodes, constants);
}
