import type { Model } from '../../onnx/model.ts';
import { beforeLoss } from './class-weights.ts';
import { classesOf } from './classes.ts';

/**
 * The label smoothing of a cross-entropy from `attachLoss`, for programs that build the loss again; else 0. Runs record it
 * only in their graph: as a factor of the only `Add` between the log-probabilities and the loss.
 */
export function labelSmoothingOf(model: Model): number {
  const { nodes, initializers } = model.graph;
  const node = classesOf(model) && beforeLoss(model, 'LogSoftmax', 'Add');
  const factor =
    node?.operator === 'Add' && nodes.find(({ outputs }) => outputs[0] === node.inputs[1])?.inputs[1];
  return Number(initializers.find(({ name }) => name === factor)?.data[0] ?? 0);
}
