/**
 * Restricts a classifier's loss to some classes (Li and Zhan 2021), so that the others get no gradient. Otherwise data
 * that lack a class teach the model never to predict it.
 */
import type { Model, Node, Tensor } from '../../onnx/model.ts';
import { badRequest } from '../errors.ts';
import { beforeLoss } from './class-weights.ts';

/** Its probability is 0 beside any trained logit. */
const absentLogit = -100;

/** For a model from `prepareTraining` with a cross-entropy, binary or not. Throws `AutodiffError` `bad-request`. */
export function withOnlyClasses(model: Model, isPresent: readonly boolean[]): Model {
  const found = beforeLoss(model, 'LogSoftmax') ?? beforeLoss(model, 'Softplus');
  if (!found) throw badRequest('Cannot restrict classes: the loss must be a cross-entropy.');
  const constant = (name: string, present: number, absent: number): Tensor => ({
    name: `murmuration.class_${name}`,
    type: 'float32',
    shape: [isPresent.length],
    data: Float32Array.from(isPresent, (is) => (is ? present : absent)),
  });
  const [factors, offsets] = [constant('factors', 1, 0), constant('offsets', 0, absentLogit)];
  const node = (operator: string, input: string, { name }: Tensor): Node => ({
    ...found,
    name,
    operator,
    inputs: [input, name],
    outputs: [`${name}.applied`],
    attributes: {},
  });
  const restricted: readonly Node[] = [
    node('Mul', found.inputs[0] as string, factors),
    node('Add', `${factors.name}.applied`, offsets),
    { ...found, inputs: [`${offsets.name}.applied`] },
  ];
  const { graph } = model;
  return {
    ...model,
    graph: {
      ...graph,
      nodes: graph.nodes.flatMap((each) => (each === found ? restricted : [each])),
      initializers: [...graph.initializers, factors, offsets],
    },
  };
}
