/**
 * What gradient rules build with. A `Backward` goes on from a forward model: it tells what is known of values, adds
 * nodes, and makes the values that many rules need from others.
 */

import { areNumbers } from '../onnx/dimension.ts';
import type { GraphBuilder } from '../onnx/graph-builder.ts';
import {
  type Attributes,
  type Dimension,
  type ElementType,
  floatTensor,
  int,
  type Model,
  type Node,
  type Tensor,
  tensorAttribute,
} from '../onnx/model.ts';
import { numbersOf } from '../onnx/shape-rules/rule.ts';
import { castTo, countOf } from '../onnx/tensor-data.ts';
import { createDimensionValues } from './dimension-values.ts';
import { AutodiffError } from './errors.ts';
import { createKnownGraph } from './known-graph.ts';

/** What gradient rules build with: the forward graph, what is known of its values, and nodes to append. */
export interface Backward {
  /** Appends to the graph; whatever it makes is known to all methods below at once. */
  readonly graph: GraphBuilder;
  /**
   * Adds a node with one output and gives its name; `domain` where the operator is not ONNX's own. A `Shape` becomes
   * arithmetic on sizes of graph inputs where it can, so that it does not hold on to the value.
   */
  op(operator: string, inputs: readonly string[], attributes?: Attributes, domain?: string): string;
  /** Adds a node with a number of outputs and gives their names. */
  ops(
    operator: string,
    inputs: readonly string[],
    outputs: number,
    attributes?: Attributes,
    domain?: string,
  ): readonly string[];
  /** The shape of a value; throws `AutodiffError` `unknown-shape` if not even the rank is known. */
  shapeOf(value: string): readonly Dimension[];
  /** The shape of a value, if at least its rank is known. */
  knownShape(value: string): readonly Dimension[] | undefined;
  typeOf(value: string): ElementType;
  /** Constant integer elements of a value, when they are known. */
  numbersOf(value: string): readonly number[] | undefined;
  /** The data of a value that is an initializer. */
  constantOf(value: string): Tensor | undefined;
  /** An int64 list with the value's shape: a constant where that is known, else made at run time. */
  shapeValue(value: string): string;
  /** One dimension of a value as an int64 list of one element: a constant where that is known. */
  sizeValue(value: string, axis: number): string;
  /** Dimensions of a value along axes as an int64 list: a constant where all are known. */
  sizesValue(value: string, axes: readonly number[]): string;
  /** The number of elements along axes of a value, as a scalar of its type. */
  countValue(value: string, axes: readonly number[]): string;
  /** A constant without dimensions of the same type as `like`. */
  number(value: number, like: string): string;
  /** A value converted to the float type of `like`. */
  castLike(value: string, like: string): string;
  /** Zeros of a value's shape and type. */
  zerosLike(value: string): string;
  /** A value with its elements in order in the shape of `like`; by a constant shape wherever that is possible. */
  reshapeLike(value: string, like: string): string;
  /** A value reshaped to some leading sizes, followed by those of `like` from an axis on. */
  reshapeBehind(value: string, leading: readonly number[], like: string, from: number): string;
  /** A value repeated to the shape of `like`. */
  expandLike(value: string, like: string): string;
  /** The node that gives a value, also one of the backward graph. */
  producerOf(value: string): Node | undefined;
}

const allowZero: Attributes = { allowzero: int(1) };

/**
 * A constant target for a reshape to a shape with symbolic dimensions: 0 copies a dimension that is the same before,
 * −1 stands for a single other one. Absent where that does not do.
 */
function constantTarget(from: readonly Dimension[], to: readonly Dimension[]): readonly number[] | undefined {
  if (to.includes(0)) return undefined;
  const target = to.map((size, axis) =>
    typeof size === 'number' ? size : size !== '?' && size === from[axis] ? 0 : -1,
  );
  return target.filter((size) => size === -1).length <= 1 ? target : undefined;
}

/** Starts a backward graph on top of a forward model. */
export function createBackward(model: Model): Backward {
  const { graph, known, constants, producers } = createKnownGraph(model);
  const dimensionValues = createDimensionValues(graph, model.graph.inputs);
  const shapeFromSizes = (value: string, { start, end }: Attributes): string | undefined => {
    const shape = knownShape(value);
    const [from, to] = [start, end].map((limit) => (limit?.kind === 'int' ? limit.value : undefined));
    return shape && dimensionValues(shape.slice(from, to));
  };
  const backward: Backward = {
    graph,
    op(operator, inputs, attributes = {}, domain = undefined) {
      const sizes = operator === 'Shape' ? shapeFromSizes(inputs[0] ?? '', attributes) : undefined;
      return sizes ?? graph.node(operator, inputs, attributes, `backward.${operator}`, domain);
    },
    ops(operator, inputs, outputs, attributes, domain) {
      const stems = Array.from({ length: outputs }, () => `backward.${operator}`);
      return graph.nodes(operator, inputs, stems, attributes, domain);
    },
    shapeOf(value) {
      const shape = knownShape(value);
      if (shape) return shape;
      throw new AutodiffError(
        `Cannot differentiate the model: shape inference found no rank for ${value}. ` +
          'Export the model with declared input shapes.',
        { code: 'unknown-shape', value },
      );
    },
    knownShape: (value) => known.get(value)?.shape,
    typeOf: (value) => known.get(value)?.type ?? 'float32',
    numbersOf: (value) => numbersOf(known.get(value)),
    constantOf: (value) => constants.get(value),
    producerOf: (value) => producers.get(value),
    shapeValue: (value) => op('Shape', [value]),
    sizeValue: (value, axis) => sizesValue(value, [axis]),
    sizesValue(value, axes) {
      const shape = shapeOf(value);
      const sizes = dimensionValues(axes.map((axis) => shape[axis] ?? '?'));
      return sizes ?? op('Gather', [shapeValue(value), graph.int64s(axes)]);
    },
    countValue(value, axes) {
      const shape = shapeOf(value);
      const sizes = axes.map((axis) => shape[axis]);
      if (areNumbers(sizes)) return backward.number(countOf(sizes), value);
      const count = op('ReduceProd', [sizesValue(value, axes)], { keepdims: int(0) });
      return backward.castLike(count, value);
    },
    number(value, like) {
      const type = typeOf(like);
      if (type === 'float32') return graph.float32(value);
      if (type === 'float64') return graph.float64(value);
      throw new AutodiffError(
        `Cannot differentiate ${type} values: only float32 and float64 are supported. Export the model in float32.`,
        { code: 'unsupported', type },
      );
    },
    castLike(value, like) {
      const type = typeOf(like);
      if (typeOf(value) === type) return value;
      return op('Cast', [value], castTo(type === 'float64' ? 'float64' : 'float32'));
    },
    zerosLike(value) {
      const type = typeOf(value);
      const zero = { ...floatTensor('', type, [0], [1]), type };
      return op('ConstantOfShape', [shapeValue(value)], { value: tensorAttribute(zero) });
    },
    reshapeLike(value, like) {
      const shape = knownShape(like);
      const constant = shape && constantTarget(knownShape(value) ?? [], shape);
      if (constant) return op('Reshape', [value, graph.int64s(constant)]);
      return op('Reshape', [value, shapeValue(like)], shape?.includes(0) ? allowZero : {});
    },
    reshapeBehind(value, leading, like, from) {
      const sizes = shapeOf(like).slice(from);
      if (areNumbers(sizes)) return op('Reshape', [value, graph.int64s([...leading, ...sizes])]);
      const lists = [graph.int64s(leading), op('Shape', [like], { start: int(from) })];
      return op('Reshape', [value, op('Concat', lists, { axis: int(0) })]);
    },
    expandLike: (value, like) => op('Expand', [value, shapeValue(like)]),
  };
  const { op, shapeOf, knownShape, typeOf, shapeValue, sizesValue } = backward;
  return backward;
}
