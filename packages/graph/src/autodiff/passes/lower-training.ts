import type { Model, Node } from '../../onnx/model.ts';
import { batchNormalization } from '../lowerings/batch-normalization.ts';
import { convolution } from '../lowerings/convolution.ts';
import type { Lowerings } from '../lowerings/lowering.ts';
import { scatterRows } from '../lowerings/scatter-rows.ts';
import { sumOfRows } from '../lowerings/sum-of-rows.ts';
import { lowerOperators } from './lower-operators.ts';

/**
 * Operators that have a gradient rule of their own but no kernel for training in stock onnxruntime, or a slow or
 * wrong one.
 */
const lowerings: Lowerings = {
  BatchNormalization: batchNormalization,
  Conv: convolution,
  ReduceSum: sumOfRows,
  ScatterND: scatterRows,
};

/** Nodes are told apart by the names of what they give, which are unique. */
const namedByOutput = (node: Node): Node => ({
  ...node,
  name: node.outputs.find((output) => output !== '') ?? node.name,
});

function lowerAll(model: Model, table: Lowerings): Model {
  const { graph } = model;
  return lowerOperators(
    { ...model, graph: { ...graph, nodes: graph.nodes.map(namedByOutput) } },
    [...graph.inputs, ...graph.initializers].map(({ name }) => name),
    table,
  );
}

/** Replaces what only gradient rules understand; run on a training graph, when all rules have been asked. */
export const lowerTraining = (model: Model): Model => lowerAll(model, lowerings);

/** A forward model whose rows keep all that is added to them, however many threads run it. */
export const withExactRows = (model: Model): Model => lowerAll(model, { ScatterND: scatterRows });
