import { int, intOf, intsOf, type Model, microsoft, type Node } from '../../onnx/model.ts';
import { fusedModel } from './pass.ts';
import { factsOf } from './pattern.ts';

/** Products of matrices that can transpose a factor. */
const products: ReadonlySet<string> = new Set(['MatMul', 'FusedMatMul', 'Gemm']);

/**
 * Lets products read a matrix that comes transposed, as PyTorch writes the weights of linear layers, the way it was
 * before: they transpose while they multiply, and neither the transposed copy nor its gradient is ever made.
 */
export function transposeInProducts(model: Model): Model {
  const { producerOf, shapeOf, typeOf } = factsOf(model);
  const turnedMatrix = (value: string): string | undefined => {
    const node = producerOf(value);
    const isMatrix = shapeOf(value)?.length === 2 && typeOf(value) === 'float32';
    const isTurned = node?.operator === 'Transpose' && intsOf(node, 'perm')?.[0] !== 0;
    return isTurned && isMatrix ? node.inputs[0] : undefined;
  };
  const nodes = model.graph.nodes.map((node): Node => {
    const matrix = products.has(node.operator) ? turnedMatrix(node.inputs[1] ?? '') : undefined;
    const isVector = shapeOf(node.inputs[0] ?? '')?.length === 1;
    if (matrix === undefined || isVector || intOf(node, 'transBatchB', 0) === 1) return node;
    const transB = int(1 - intOf(node, 'transB', 0));
    const turned = {
      ...node,
      inputs: node.inputs.with(1, matrix),
      attributes: { ...node.attributes, transB },
    };
    return node.operator === 'MatMul' ? { ...turned, operator: 'FusedMatMul', domain: microsoft } : turned;
  });
  return fusedModel(model, nodes);
}
