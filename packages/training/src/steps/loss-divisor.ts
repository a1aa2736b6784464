/**
 * A mean loss is a sum over a divisor. Where the divisor depends on the samples, as a count of targets does, gradient
 * accumulation must weight each micro-batch by it to give the gradient of the whole batch.
 */

import type { Inputs } from '@murmuration/datasets';
import { classesOf, type Node, neededFor, textOf } from '@murmuration/graph';
import type { RunMessage } from '@murmuration/trainer';
import type { RunModel } from '../graph/run-model.ts';

export type LossDivisor = NonNullable<RunMessage['divisor']>;

const passing: readonly string[] = ['Identity', 'Reshape', 'Flatten', 'Squeeze', 'Cast', 'Neg'];
const likelihoods: readonly string[] = ['SoftmaxCrossEntropyLoss', 'NegativeLogLikelihoodLoss'];

/** Of an attached loss, or of one of ONNX's loss operators; `undefined` where micro-batches count alike. */
export function lossDivisorOf({
  model,
  inputs,
}: Pick<RunModel, 'model' | 'inputs'>): LossDivisor | undefined {
  const { nodes, initializers } = model.graph;
  const producerOf = (value: string): Node | undefined => nodes.find(({ outputs }) => outputs[0] === value);
  const isInput = (value: string): boolean => inputs.some(({ name }) => name === value);
  function behind(value = ''): string {
    const node = producerOf(value);
    return node && passing.includes(node.operator) ? behind(node.inputs[0]) : value;
  }

  const last = producerOf(behind('loss'));
  if (last && likelihoods.includes(last.operator)) {
    const [targets, weightsName] = [behind(last.inputs[1]), behind(last.inputs[2])];
    const weights = initializers.find(({ name }) => name === weightsName)?.data;
    const ignored = last.attributes.ignore_index;
    if (!(ignored || weights) || !isInput(targets) || textOf(last, 'reduction', 'mean') !== 'mean')
      return undefined;
    return {
      targets,
      min: 0,
      ...(ignored && { ignored: Number(ignored.value) }),
      ...(weights && { classWeights: [...(weights as Float32Array)] }),
    };
  }
  const count = last?.operator === 'Div' ? producerOf(last.inputs[1] as string) : undefined;
  if (count?.operator !== 'Max' || !isInput('targets')) return undefined;
  const ignored = classesOf(model)?.ignore;
  const hasMask =
    isInput('mask') && neededFor(nodes, count.outputs).nodes.some((node) => node.inputs.includes('mask'));
  return {
    targets: 'targets',
    min: 1,
    ...(ignored !== undefined && { ignored }),
    ...(hasMask && { mask: 'mask' }),
  };
}

/** The sum of the weights of a micro-batch's targets. */
export function weightOf(inputs: Inputs, { targets, ignored, mask, classWeights }: LossDivisor): number {
  const labels = inputs[targets]?.data ?? [];
  const masks = mask === undefined ? undefined : inputs[mask]?.data;
  let sum = 0;
  for (let i = 0; i < (masks ?? labels).length; i++) {
    const label = Number(labels[i]);
    if (label !== ignored) sum += Number(masks?.[i] ?? 1) * (classWeights?.[label] ?? 1);
  }
  return sum;
}
