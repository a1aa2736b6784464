import { int, textOf } from '../../onnx/model.ts';
import type { Lowering, LoweringContext } from './lowering.ts';

/** The elements along axes of a value, as an int64 list of one. */
function countAlong({ backward, op }: LoweringContext, value: string, axes: readonly number[]): string {
  if (axes.length === 0) return backward.graph.int64s([1]);
  const sizes = backward.sizesValue(value, axes);
  const known = backward.numbersOf(sizes);
  return known
    ? backward.graph.int64s([known.reduce((product, size) => product * size, 1)])
    : op('ReduceProd', [sizes]);
}

/** Lists one after another: a constant where all are known. */
function joined({ backward, op }: LoweringContext, lists: readonly string[]): string {
  const known = lists.map(backward.numbersOf);
  return known.every((numbers) => numbers !== undefined)
    ? backward.graph.int64s(known.flat())
    : op('Concat', lists, { axis: int(0) });
}

const upTo = (from: number, to: number): readonly number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index);

/** One number for each index into the first `depth` axes of the data, as a column. */
function rowNumbers(context: LoweringContext, depth: number): string {
  const { backward, op, input } = context;
  const places = op('Reshape', [input(1), backward.graph.int64s([-1, depth])]);
  if (depth === 1) return places;
  const fromFront = op('Mod', [places, backward.sizesValue(input(0), upTo(0, depth))]);
  const strides = upTo(0, depth).map((axis) => countAlong(context, input(0), upTo(axis + 1, depth)));
  return op('ReduceSum', [op('Mul', [fromFront, joined(context, strides)]), backward.graph.int64s([1])]);
}

/**
 * A `ScatterND` that adds, multiplies or compares becomes a `ScatterElements` over rows. onnxruntime shares the rows of
 * the former out among threads without a lock, so that rows that are named twice lose updates (its issue 18048).
 */
export const scatterRows: Lowering = (context) => {
  const { node, backward, op, input } = context;
  const depth = backward.shapeOf(input(1)).at(-1);
  const { reduction } = node.attributes;
  if (!reduction || textOf(node, 'reduction', 'none') === 'none' || typeof depth !== 'number')
    return undefined;
  const { graph } = backward;
  const width = countAlong(context, input(0), upTo(depth, context.shapeOf(input(0)).length));
  const asRows = joined(context, [graph.int64s([-1]), width]);
  const rows = op('Expand', [rowNumbers(context, depth), joined(context, [graph.int64s([1]), width])]);
  const [data, updates] = [input(0), input(2)].map((value) => op('Reshape', [value, asRows]));
  const result = op('ScatterElements', [data ?? '', rows, updates ?? ''], { axis: int(0), reduction });
  return [backward.reshapeLike(result, input(0))];
};
