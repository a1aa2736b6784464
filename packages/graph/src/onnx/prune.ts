import { OnnxError } from './errors.ts';
import type { Model, Node } from './model.ts';
import { usedValues } from './subgraphs.ts';

/** The nodes that some values need, in order, and those values with all that the nodes use. */
export interface Needed {
  readonly nodes: readonly Node[];
  readonly values: ReadonlySet<string>;
}

/** The nodes behind the wanted values; nothing behind a given value is needed. */
export function neededFor(
  nodes: readonly Node[],
  wanted: readonly string[],
  given?: ReadonlySet<string>,
): Needed {
  const values = new Set(wanted);
  const kept: Node[] = [];
  for (const node of nodes.toReversed()) {
    if (!node.outputs.some((output) => values.has(output) && !given?.has(output))) continue;
    kept.push(node);
    for (const value of usedValues(node)) values.add(value);
  }
  return { nodes: kept.reverse(), values };
}

/** The sources, and the values that depend on one of them. */
export function reachedValues(nodes: readonly Node[], sources: readonly string[]): ReadonlySet<string> {
  const reached = new Set(sources);
  for (const node of nodes)
    if (usedValues(node).some((value) => reached.has(value)))
      for (const output of node.outputs) if (output !== '') reached.add(output);
  return reached;
}

/**
 * The part of a model that the named outputs need: other nodes, inputs and initializers are left out. Outputs that
 * the model does not declare but computes are declared without a shape of float32. Throws `OnnxError` when nothing
 * gives an output.
 */
export function pruneModel(model: Model, outputs: readonly string[]): Model {
  const { graph } = model;
  const { nodes, values: needed } = neededFor(graph.nodes, outputs);
  const given = new Set([
    ...nodes.flatMap((node) => node.outputs),
    ...graph.inputs.map(({ name }) => name),
    ...graph.initializers.map(({ name }) => name),
  ]);
  const missing = outputs.find((output) => !given.has(output));
  if (missing !== undefined)
    throw new OnnxError(`output ${missing}: expected a node, input or initializer of that name`, {
      code: 'invalid-model',
      output: missing,
    });
  return {
    ...model,
    graph: {
      ...graph,
      nodes,
      inputs: graph.inputs.filter(({ name }) => needed.has(name)),
      outputs: outputs.map(
        (name) => graph.outputs.find((output) => output.name === name) ?? { name, type: 'float32' as const },
      ),
      initializers: graph.initializers.filter(({ name }) => needed.has(name)),
    },
  };
}
