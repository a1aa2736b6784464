/** A run's model for packed sequences: its decoder built again, followed by the run's own loss. */

import type { Inputs } from '@murmuration/datasets';
import { adaptersOf, classesOf, type Graph, type Model, pruneModel, renameGraph } from '@murmuration/graph';
import { adapterInputs, decoderGraphOf } from '@murmuration/models';
import { passTokensMax } from '../defaults.ts';
import type { RunModel } from './run-model.ts';

/** Inputs are the weights and those of a `Pass`; the output is `loss`. */
export interface PackedModel {
  readonly model: Model;
  /** The target of padding and of tokens that are not learned; −1 where all are learned. */
  readonly ignored: number;
  readonly vocabulary: number;
  /** Of a pass with several sequences. 1 with linear attention, whose state would cross them. */
  readonly tokensMax: number;
  /** Further inputs of a pass, for a model whose frozen lower layers are computed elsewhere. */
  activationsOf?(pass: Inputs): Promise<Inputs>;
}

const borders: readonly string[] = ['logits', 'targets', 'loss'];

/** The nodes from `logits` and `targets` to `loss`, under names that no decoder has; nothing if they read more. */
function lossOf(model: Model): Graph | undefined {
  const nodes = model.graph.nodes.filter(({ outputs }) => !outputs.includes('logits'));
  const { graph } = pruneModel({ ...model, graph: { ...model.graph, nodes } }, ['loss']);
  const read = new Set(graph.nodes.flatMap(({ inputs }) => inputs));
  if (!read.has('logits') || graph.inputs.some(({ name }) => read.has(name) && name !== 'targets'))
    return undefined;
  const renamed = renameGraph(graph, (name) =>
    name === '' || borders.includes(name) ? name : `loss/${name}`,
  );
  return { ...renamed, nodes: renamed.nodes.map((node) => ({ ...node, name: `loss/${node.name}` })) };
}

/**
 * Returns nothing unless the run trains an open language model with a cross-entropy. With `hasPrefix` it is for one sequence
 * after a prefix whose keys and values are given, and all layers must attend.
 */
export function packedModelOf(
  runModel: RunModel,
  context: number,
  hasPrefix = false,
): PackedModel | undefined {
  const { model, layout, frozen } = runModel;
  const classes = classesOf(model);
  if (!classes) return undefined;
  const adapters = adaptersOf(model);
  const shared = decoderGraphOf(model, { context, adapters, hasPrefix });
  const decoder = shared ?? decoderGraphOf(model, { context, adapters, hasPrefix, isSingle: true });
  const loss = decoder && lossOf(model);
  if (!decoder || !loss) return undefined;
  const names = new Map(
    adapters.flatMap(({ weight, a, b }) => [
      [adapterInputs(weight).a, a],
      [adapterInputs(weight).b, b],
    ]),
  );
  const graph = renameGraph(decoder.graph, (name) => names.get(name) ?? name);
  const inputs = new Set(graph.inputs.map(({ name }) => name));
  if (![...layout.slots, ...frozen.slots].every(({ name }) => inputs.has(name))) return undefined;
  return {
    ignored: classes.ignore ?? -1,
    vocabulary: classes.count,
    tokensMax: shared ? passTokensMax : 1,
    model: {
      ...decoder,
      graph: {
        ...graph,
        inputs: [...graph.inputs, { name: 'targets', type: 'int64', shape: [1, 'predictions'] }],
        initializers: [...graph.initializers, ...loss.initializers],
        nodes: [...graph.nodes, ...loss.nodes],
        outputs: loss.outputs,
      },
    },
  };
}
