import { inferShapes } from '../../onnx/infer-shapes.ts';
import { int, intOf, intsOf, type Model, microsoft, type Node } from '../../onnx/model.ts';
import { expressionsOf } from './pattern.ts';
import { fusedModel } from './rewritten-model.ts';

/** Products of matrices that can transpose a factor. */
const products: ReadonlySet<string> = new Set(['MatMul', 'FusedMatMul', 'Gemm']);

/**
 * Lets products read a matrix that comes transposed, as PyTorch writes the weights of linear layers, the way it was
 * before: they transpose while they multiply, and neither the transposed copy nor its gradient is ever made.
 */
export function transposeInProducts(model: Model): Model {
  const known = inferShapes(model);
  const { producerOf } = expressionsOf(model);
  const turnedMatrix = (value: string): string | undefined => {
    const node = producerOf(value);
    const isMatrix = known.get(value)?.shape?.length === 2 && known.get(value)?.type === 'float32';
    const isTurned = node?.operator === 'Transpose' && intsOf(node, 'perm')?.[0] !== 0;
    return isTurned && isMatrix ? node.inputs[0] : undefined;
  };
  let found = false;
  const nodes = model.graph.nodes.map((node): Node => {
    const matrix = products.has(node.operator) ? turnedMatrix(node.inputs[1] ?? '') : undefined;
    const isVector = known.get(node.inputs[0] ?? '')?.shape?.length === 1;
    if (matrix === undefined || isVector || intOf(node, 'transBatchB', 0) === 1) return node;
    found = true;
    const transB = int(1 - intOf(node, 'transB', 0));
    const turned = {
      ...node,
      inputs: node.inputs.with(1, matrix),
      attributes: { ...node.attributes, transB },
    };
    return node.operator === 'MatMul' ? { ...turned, operator: 'FusedMatMul', domain: microsoft } : turned;
  });
  if (!found) return model;
  return fusedModel(model, { nodes });
}
