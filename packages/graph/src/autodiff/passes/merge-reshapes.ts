import { inferShapes } from '../../onnx/infer-shapes.ts';
import type { Model, Node } from '../../onnx/model.ts';
import { rewrittenModel } from './pass.ts';
import { expressionsOf } from './pattern.ts';

/**
 * Lets a Reshape of reshaped values read the values as they were before. Only where the target says all sizes or leaves
 * one open: a 0 would copy the size from another shape.
 */
export function mergeReshapes(model: Model): Model {
  const known = inferShapes(model);
  const { producerOf } = expressionsOf(model);
  const isReshape = (node: Node | undefined): node is Node =>
    node?.operator === 'Reshape' && node.domain === '';
  const sourceOf = (value: string): string => {
    const producer = producerOf(value);
    return isReshape(producer) ? sourceOf(producer.inputs[0] ?? '') : value;
  };
  const copiesNothing = (shape: string): boolean =>
    known.get(shape)?.elements?.every((size) => typeof size === 'number' && size !== 0) ?? false;
  const nodes = model.graph.nodes.map((node) => {
    const [value = '', shape = ''] = node.inputs;
    if (!isReshape(node) || !isReshape(producerOf(value)) || !copiesNothing(shape)) return node;
    return { ...node, inputs: [sourceOf(value), shape] };
  });
  return rewrittenModel(model, nodes);
}
