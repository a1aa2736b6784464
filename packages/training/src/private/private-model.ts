/** What changes in a run's model when each unit's gradient is clipped. */
import { classesOf, outsideTraining, withNeutralClassWeights } from '@murmuration/graph';
import type { RunModel } from '../graph/run-model.ts';

/**
 * Batch normalization by its running statistics, which do not change. Statistics of a batch would mix its units, and
 * running ones would collect the data without noise.
 */
function withFrozenStatistics(runModel: RunModel): RunModel {
  const { model } = runModel;
  const nodes = model.graph.nodes.map((node) =>
    node.operator === 'BatchNormalization' ? outsideTraining(node) : node,
  );
  return { ...runModel, model: { ...model, graph: { ...model.graph, nodes } }, hasFrozenStatistics: true };
}

/**
 * The factor of a unit's clipped gradient by its class, where a sample has one target. Clipping would cancel a weight
 * inside the loss. The largest factor is 1, so the sensitivity stays the clipping norm.
 */
export function classFactorsOf({ model, inputs }: RunModel): readonly number[] | undefined {
  const weights = classesOf(model)?.weights;
  if (!weights || inputs.find(({ name }) => name === 'targets')?.shape?.length !== 1) return undefined;
  const largest = weights.reduce((a, b) => Math.max(a, b));
  return weights.map((weight) => weight / largest);
}

/** The model whose gradients are clipped. */
export const privateModelOf = (runModel: RunModel): RunModel =>
  withFrozenStatistics(
    classFactorsOf(runModel) ? { ...runModel, model: withNeutralClassWeights(runModel.model) } : runModel,
  );
