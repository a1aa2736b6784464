import { type Dimension, float32Tensor } from '../../onnx/model.ts';
import { summedRowsMax } from '../defaults.ts';
import type { Lowering } from './lowering.ts';

/**
 * A sum over all axes but the last, as a bias's gradient is, as ones · rows. onnxruntime's `ReduceSum` is slower with
 * several threads than with one: 2,048 rows of 256 take it 0.9 ms with two and 0.14 ms with one, the product 0.1 ms
 * with either.
 */
export const sumOfRows: Lowering = ({ node, backward, op, once, input }) => {
  const shape: readonly Dimension[] = backward.knownShape(input(0)) ?? [];
  const axes = backward.numbersOf(input(1))?.map((axis) => (axis < 0 ? axis + shape.length : axis));
  const sizes = shape.filter((size) => typeof size === 'number');
  const leading = Array.from({ length: shape.length - 1 }, (_, axis) => axis);
  const isSum = axes !== undefined && axes.toSorted((a, b) => a - b).join() === leading.join();
  if (!isSum || sizes.length !== shape.length || shape.length < 2 || backward.typeOf(input(0)) !== 'float32')
    return undefined;
  const width = sizes.at(-1) ?? 1;
  const rows = sizes.slice(0, -1).reduce((product, size) => product * size, 1);
  if (rows === 0 || width === 0 || rows > summedRowsMax) return undefined;
  const { graph } = backward;
  const ones = once(`ones ${rows}`, () =>
    graph.initializer(float32Tensor(`ones${rows}`, new Float32Array(rows).fill(1), [1, rows])),
  );
  const flat = op('Reshape', [input(0), graph.int64s([rows, width])]);
  return [backward.reshapeLike(op('MatMul', [ones, flat]), node.outputs[0] ?? '')];
};
