/**
 * Class weights of a cross-entropy. Each sample's loss is that of PyTorch's `cross_entropy(weight=…, reduction='none')`.
 * The mean is over the samples, not over their weights as with `reduction='mean'`: that would make a sample's gradient
 * depend on the labels beside it, which breaks gradient accumulation and DP-SGD.
 */
import { float32Tensor, type Model, type Node } from '../../onnx/model.ts';
import { badRequest } from '../errors.ts';
import { areClassWeights, classesKey, classesOf } from './classes.ts';

const weightsName = 'murmuration.class_weights';
const unweightedName = 'murmuration.log_probabilities';

/** `attachLoss` passes the log-probabilities on as the first input of each node up to the loss. */
export function beforeLoss({ graph }: Model, ...operators: readonly string[]): Node | undefined {
  const producers = new Map(graph.nodes.map((node) => [node.outputs[0], node]));
  let node = producers.get('loss');
  while (node && !operators.includes(node.operator)) node = producers.get(node.inputs[0]);
  return node;
}

/**
 * Weights the classes of a model from `prepareTraining` with a cross-entropy; `weights` are by class index. Throws
 * `AutodiffError` `bad-request`.
 */
export function withClassWeights(model: Model, weights: readonly number[]): Model {
  const classes = classesOf(model);
  const found = classes && !classes.weights ? beforeLoss(model, 'LogSoftmax') : undefined;
  if (!classes || !found)
    throw badRequest('Cannot weight classes: the loss must be a cross-entropy without class weights.');
  if (!areClassWeights(weights, classes.count))
    throw badRequest(`Class weights must be ${classes.count} positive numbers, got ${weights}.`, { weights });
  const { graph } = model;
  const weighted: readonly Node[] = [
    { ...found, outputs: [unweightedName] },
    { ...found, name: weightsName, operator: 'Mul', inputs: [unweightedName, weightsName], attributes: {} },
  ];
  return {
    ...model,
    metadata: { ...model.metadata, [classesKey]: JSON.stringify({ ...classes, weights }) },
    graph: {
      ...graph,
      nodes: graph.nodes.flatMap((node) => (node === found ? weighted : [node])),
      initializers: [...graph.initializers, float32Tensor(weightsName, weights)],
    },
  };
}

/** The same graph with all class weights set to 1. Its metadata keeps them, for the caller to apply elsewhere. */
export function withNeutralClassWeights(model: Model): Model {
  const initializers = model.graph.initializers.map((tensor) =>
    tensor.name === weightsName
      ? float32Tensor(weightsName, new Float32Array(tensor.data.length).fill(1))
      : tensor,
  );
  return { ...model, graph: { ...model.graph, initializers } };
}
