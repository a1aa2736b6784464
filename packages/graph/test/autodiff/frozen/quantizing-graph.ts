import { rotationLength } from '../../../src/autodiff/defaults.ts';
import { hadamard, type IntegerMatrix, most, tiny } from '../../../src/autodiff/frozen/integer-products.ts';
import { createGraphBuilder } from '../../../src/onnx/graph-builder.ts';
import { int, ints, type Model } from '../../../src/onnx/model.ts';

/** What the matrix quantizer must compute: from the input named as its weight to the outputs `numbers` and `scales`. */
export function quantizingGraph({ weight, transposed, from, to }: IntegerMatrix): Model {
  const graph = createGraphBuilder('quantizing');
  const reshape = (x: string, shape: readonly number[]): string =>
    graph.node('Reshape', [x, graph.int64s(shape)]);
  const stored = graph.input(weight.name, 'float32', weight.shape);
  const matrix = transposed ? graph.node('Transpose', [stored], { perm: ints([1, 0]) }) : stored;
  const blocks = graph.node('MatMul', [hadamard(graph), reshape(matrix, [-1, rotationLength, to])]);
  const rotated = reshape(blocks, [from, to]);
  const pairs = graph.node('ReduceSum', [reshape(blocks, [-1, 2, to]), graph.int64s([1])], {
    keepdims: int(0),
  });
  const largest = [rotated, pairs].map((x) =>
    graph.node('ReduceMax', [graph.node('Abs', [x]), graph.int64s([0])], { keepdims: int(0) }),
  );
  const range = graph.node('Max', [...largest, graph.float32(tiny)]);
  const scales = graph.node('Div', [range, graph.float32(most)], {}, 'scales');
  const noOffset = graph.initializer({ name: 'zero', type: 'int8', shape: [], data: Int8Array.of(0) });
  graph.node(
    'QuantizeLinear',
    [graph.node('Div', [rotated, scales]), graph.float32(1), noOffset],
    {},
    'numbers',
  );
  graph.output(scales, 'float32', [to]);
  graph.output('numbers', 'int8', [from, to]);
  return graph.model();
}
