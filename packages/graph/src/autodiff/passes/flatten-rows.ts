import type { Model, Node } from '../../onnx/model.ts';
import { readersIn } from '../../onnx/subgraphs.ts';
import { constantsFor, freshNames, isUnchanged, rewrittenModel } from './pass.ts';
import { factsOf } from './pattern.ts';

/**
 * Moves a Reshape that joins all rows of a product with a matrix before the product, as in [batch, context, width] ·
 * [width, vocabulary] whose result a loss reads as [batch·context, vocabulary]. Then the gradient of the largest value
 * of a step is read by products of matrices, and by nothing else.
 */
export function flattenRows(model: Model): Model {
  const { producerOf, shapeOf } = factsOf(model);
  const builder = constantsFor(model);
  const fresh = freshNames(model.graph);
  const readers = readersIn(model.graph.nodes);
  const outputs = model.graph.outputs.map(({ name }) => name);

  const moved = (node: Node): readonly Node[] | undefined => {
    const [product = '', shape = ''] = node.inputs;
    const inner = producerOf(product);
    if (node.operator !== 'Reshape' || inner?.operator !== 'MatMul' || inner.domain !== '') return undefined;
    if (readers.get(product)?.length !== 1 || outputs.includes(product)) return undefined;
    const [x = '', weight = ''] = inner.inputs;
    const to = node.outputs[0] ?? '';
    const [from, matrix, result] = [x, weight, to].map(shapeOf);
    const [width, columns] = matrix ?? [];
    const isMatrix = matrix?.length === 2 && result?.length === 2 && result[1] === columns && columns !== '?';
    if (!isMatrix || !from || from.length < 3 || typeof width !== 'number' || shape === '') return undefined;
    const rows = fresh(`${to}.rows`);
    return [
      { ...node, name: rows, inputs: [x, builder.int64s([-1, width])], outputs: [rows], attributes: {} },
      { ...inner, name: node.name, inputs: [rows, weight], outputs: node.outputs },
    ];
  };

  const nodes = model.graph.nodes.flatMap((node) => moved(node) ?? [node]);
  return isUnchanged(model, nodes) ? model : rewrittenModel(model, nodes, builder);
}
