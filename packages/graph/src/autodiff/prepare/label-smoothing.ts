import type { Model } from '../../onnx/model.ts';
import { classesOf } from './classes.ts';

/**
 * The label smoothing of a cross-entropy from `attachLoss`, for programs that build the loss again; else 0. Runs record it
 * only in their graph: as a factor of the only `Add` between the log-probabilities and the loss.
 */
export function labelSmoothingOf(model: Model): number {
  const { nodes, initializers } = model.graph;
  const producers = new Map(nodes.map((node) => [node.outputs[0], node]));
  let node = classesOf(model) && producers.get('loss');
  while (node && node.operator !== 'LogSoftmax' && node.operator !== 'Add')
    node = producers.get(node.inputs[0]);
  const factor = node?.operator === 'Add' && producers.get(node.inputs[1])?.inputs[1];
  return Number(initializers.find(({ name }) => name === factor)?.data[0] ?? 0);
}
