import { type Model, type Node, plainNode, type ValueInfo } from '../onnx/model.ts';
import { pruneModel } from '../onnx/prune.ts';
import { withRunnableOpset } from '../onnx/runnable-opset.ts';
import { renameValues } from '../onnx/subgraphs.ts';
import type { Backward } from './backward.ts';
import { runPasses } from './passes/pass.ts';
import { fusingPasses, schedulingPasses } from './passes/table.ts';
import { type DifferentiateRequest, gradientName } from './request.ts';

/** A value of the graph that becomes an output. */
interface Gradient {
  readonly value: string;
  readonly output: ValueInfo;
}

/** The outputs for the values that hold the parameters' gradients. */
export const gradientOutputs = (
  { typeOf, shapeOf }: Backward,
  parameters: readonly string[],
  values: ReadonlyMap<string, string>,
): readonly Gradient[] =>
  parameters.map((parameter) => ({
    value: values.get(parameter) as string,
    output: { name: gradientName(parameter), type: typeOf(parameter), shape: shapeOf(parameter) },
  }));

/**
 * Declares gradients as graph outputs by renaming the values that hold them, so that the node that computes a
 * gradient writes it straight into the output. A value that is two gradients at once, or no node's, is copied.
 */
function renameOutputs(model: Model, loss: string, gradients: readonly Gradient[]): Model {
  const { graph } = model;
  const produced = new Set(graph.nodes.flatMap((node) => node.outputs));
  const renamed = new Map<string, string>();
  const copies: Node[] = [];
  for (const { value, output } of gradients) {
    if (produced.has(value) && !renamed.has(value) && value !== loss) renamed.set(value, output.name);
    else copies.push(plainNode('Identity', [renamed.get(value) ?? value], output.name));
  }
  const nodes = graph.nodes.map((node) => renameValues(node, (value) => renamed.get(value) ?? value));
  const outputs = [
    ...graph.outputs.filter(({ name }) => name === loss),
    ...gradients.map(({ output }) => output),
  ];
  const whole = { ...model, graph: { ...graph, nodes: [...nodes, ...copies], outputs } };
  return pruneModel(whole, [loss, ...gradients.map(({ output }) => output.name)]);
}

/** The training graph that a model with its backward part becomes: loss and gradients are its outputs, in good order. */
export function outputGradients(
  model: Model,
  { loss, parameters, hold = 'costly', heldBytesMax }: DifferentiateRequest,
  gradients: readonly Gradient[],
): Model {
  const fused = runPasses(renameOutputs(model, loss, gradients), fusingPasses, parameters);
  return withRunnableOpset(runPasses(fused, schedulingPasses(heldBytesMax)[hold], parameters));
}
