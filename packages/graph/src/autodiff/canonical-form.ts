import type { Model, ValueInfo } from '../onnx/model.ts';
import { pruneModel } from '../onnx/prune.ts';
import { simplifyModel } from '../onnx/simplify/simplify-model.ts';
import { runPasses } from './passes/pass.ts';
import { loweringPasses } from './passes/table.ts';
import type { DifferentiateRequest } from './request.ts';

/** The canonical form of what the loss needs; parameters with data are inputs while constants are folded. */
export function canonicalForm(model: Model, { loss, parameters }: DifferentiateRequest): Model {
  const names = new Set(parameters);
  const declared = new Set(model.graph.inputs.map(({ name }) => name));
  const withData = model.graph.initializers.filter(({ name }) => names.has(name));
  const asInputs = withData
    .filter(({ name }) => !declared.has(name))
    .map(({ name, type, shape }): ValueInfo => ({ name, type, shape }));
  const opened: Model = {
    ...model,
    graph: {
      ...model.graph,
      inputs: [...model.graph.inputs, ...asInputs],
      initializers: model.graph.initializers.filter(({ name }) => !names.has(name)),
    },
  };
  const lowered = runPasses(simplifyModel(pruneModel(opened, [loss])), loweringPasses, parameters);
  const added = new Set(asInputs.map(({ name }) => name));
  const { graph } = lowered;
  return {
    ...lowered,
    graph: {
      ...graph,
      inputs: graph.inputs.filter(({ name }) => !added.has(name)),
      initializers: [...graph.initializers, ...withData],
    },
  };
}
