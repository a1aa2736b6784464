import { outsideTraining } from '@murmuration/graph';
import type { RunModel } from '../graph/run-model.ts';

/**
 * Batch normalization by its running statistics, which do not change. Statistics of a batch would mix its units, and
 * running ones would collect the data without noise.
 */
export function withFrozenStatistics(runModel: RunModel): RunModel {
  const { model } = runModel;
  const nodes = model.graph.nodes.map((node) =>
    node.operator === 'BatchNormalization' ? outsideTraining(node) : node,
  );
  return { ...runModel, model: { ...model, graph: { ...model.graph, nodes } }, hasFrozenStatistics: true };
}
