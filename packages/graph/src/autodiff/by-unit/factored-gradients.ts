/**
 * Gradients of large matrices that are never made for each unit. A matrix that meets the steps of a sample, as factor of
 * a product or as table, gets the gradient Σ_t a_t·b_tᵀ. Its square is Σ_t,s (a_t·a_s)(b_t·b_s), which needs the factors
 * alone (Goodfellow 2015; Li et al. 2021, "ghost clipping"); where the matrix has several uses, the sum goes over all
 * pairs of their steps. Then one ordinary gradient over the whole batch, of factors that are already clipped, is the sum
 * over the units (Bu et al. 2022, "book-keeping").
 */

import { inferShapes } from '../../onnx/infer-shapes.ts';
import { floatOf, int, intOf, ints, type Model, microsoft, type Node } from '../../onnx/model.ts';
import { castTo, countOf } from '../../onnx/tensor-data.ts';
import type { Backward } from '../backward.ts';
import { appendGradients, dependenciesOf } from '../reverse.ts';
import type { GradientRules } from '../rules/rule.ts';
import { type GradientPart, inFloat64, type UnitFactors } from './gradient-parts.ts';
import { limited, sumOf } from './unit-norms.ts';

const products: ReadonlySet<string> = new Set(['MatMul', 'FusedMatMul', 'Gemm']);

const isOne = (node: Node, attribute: string): boolean => intOf(node, attribute, 0) === 1;

/** A product with a larger scale could overflow between its clipped factors and its result. */
const scaleMax = 2 ** 10;

/** Whether a node reads a matrix as the factor of all rows of another value, or as a table of rows. */
function usesRows(node: Node, weight: string): boolean {
  const [first, second, ...others] = node.inputs;
  if (node.operator === 'Gather')
    return first === weight && second !== weight && intOf(node, 'axis', 0) === 0;
  const isPlain = !['transA', 'transBatchA', 'transBatchB'].some((name) => isOne(node, name));
  return (
    products.has(node.operator) &&
    isPlain &&
    Math.abs(floatOf(node, 'alpha', 1)) <= scaleMax &&
    second === weight &&
    first !== weight &&
    !others.includes(weight)
  );
}

/**
 * The parameters of one unit's graph whose gradients take more memory than the factors that they consist of. Then their
 * factors also take less time to measure than they do to multiply.
 */
export function factoredParameters(
  model: Model,
  samples: ReadonlySet<string>,
  parameters: readonly string[],
): ReadonlySet<string> {
  const known = inferShapes(model);
  const sizes = (value = ''): readonly number[] => known.get(value)?.shape?.map(Number) ?? [Number.NaN];
  const dependent = new Set(samples);
  const readers = new Map<string, Node[]>(parameters.map((name) => [name, []]));
  for (const node of model.graph.nodes) {
    const read = dependenciesOf(node);
    if (read.some((value) => dependent.has(value))) for (const output of node.outputs) dependent.add(output);
    for (const value of new Set(read)) readers.get(value)?.push(node);
  }
  const factorSizes = (node: Node): number => {
    const [from, to] = [sizes(node.inputs[node.operator === 'Gather' ? 1 : 0]), sizes(node.outputs[0])];
    return countOf(from) + countOf(to);
  };
  const isFactored = (weight: string): boolean => {
    const uses = readers.get(weight) ?? [];
    const isDirect = uses.every((node) => {
      const other = node.inputs[node.operator === 'Gather' ? 1 : 0] ?? '';
      return usesRows(node, weight) && dependent.has(other) && sizes(other).length > 0;
    });
    const total = uses.reduce((sum, node) => sum + factorSizes(node), 0);
    return sizes(weight).length === 2 && uses.length > 0 && isDirect && total < countOf(sizes(weight));
  };
  return new Set(parameters.filter(isFactored));
}

/** One use of a matrix, with the units apart: Σ_t of each step's rows times its columns, times a scale. In float64. */
interface Use {
  /** Numbers along the matrix's rows [batch, steps, rows], or which row it is [batch, steps]. */
  readonly rows: string;
  /** [batch, steps, columns] */
  readonly columns: string;
  readonly scale: number;
}

function useOf(backward: Backward, batch: number, node: Node, gradient: string): Use {
  const { op, graph, shapeOf } = backward;
  const apart = (value: string): string =>
    inFloat64(backward, op('Reshape', [value, graph.int64s([batch, -1, Number(shapeOf(value).at(-1))])]));
  if (node.operator === 'Gather') {
    const [table = '', indices = ''] = node.inputs;
    const count = graph.int64(Number(shapeOf(table)[0]));
    const wide = op('Cast', [indices], castTo('int64'));
    const rows = op('Reshape', [op('Mod', [wide, count]), graph.int64s([batch, -1])]);
    return { rows, columns: apart(gradient), scale: 1 };
  }
  const [x, dy] = [apart(node.inputs[0] ?? ''), apart(gradient)];
  const scale = floatOf(node, 'alpha', 1);
  return isOne(node, 'transB') ? { rows: dy, columns: x, scale } : { rows: x, columns: dy, scale };
}

/** For each unit the products of all steps of one value with all steps of another: [batch, steps, steps]. */
const crossed = ({ op }: Backward, left: string, right: string): string =>
  op('FusedMatMul', [left, right], { transB: int(1) }, microsoft);

/** The same of two uses' rows; a row's number stands for 1 at its place, and 0 everywhere else. */
function crossedRows(backward: Backward, left: Use, right: Use): string {
  const { op, graph, shapeOf } = backward;
  const [isTable, isOtherTable] = [left, right].map(({ rows }) => shapeOf(rows).length === 2);
  if (!isTable && !isOtherTable) return crossed(backward, left.rows, right.rows);
  if (!isTable) return op('Transpose', [crossedRows(backward, right, left)], { perm: ints([0, 2, 1]) });
  if (isOtherTable) {
    const [down, along] = [left, right].map(({ rows }, index) =>
      op('Unsqueeze', [rows, graph.int64s([index === 0 ? 2 : 1])]),
    );
    return backward.castLike(op('Equal', [down ?? '', along ?? '']), left.columns);
  }
  const [batch, steps] = shapeOf(right.rows);
  const places = op('Expand', [
    op('Unsqueeze', [left.rows, graph.int64s([1])]),
    graph.int64s([Number(batch), Number(steps), Number(shapeOf(left.rows)[1])]),
  ]);
  const chosen = op('GatherElements', [right.rows, places], { axis: int(2) });
  return op('Transpose', [chosen], { perm: ints([0, 2, 1]) });
}

/** What the uses of one matrix give together, squared: [batch]. */
function squareOf(backward: Backward, uses: readonly Use[]): string {
  const { op, graph } = backward;
  const parts = uses.flatMap((left, index) =>
    uses.slice(index).map((right, distance) => {
      const pairs = op('Mul', [
        crossedRows(backward, left, right),
        crossed(backward, left.columns, right.columns),
      ]);
      const sum = op('ReduceSum', [pairs, graph.int64s([1, 2])], { keepdims: int(0) });
      const factor = left.scale * right.scale * (distance === 0 ? 1 : 2);
      return factor === 1 ? sum : op('Mul', [sum, graph.float64(factor)]);
    }),
  );
  // Rounding may leave less than nothing of values that cancel each other.
  return op('Abs', [sumOf(backward, parts)]);
}

/**
 * Bounds the rounding of one matrix's gradient, squared: [batch]. A sum of n terms is off by at most n roundoffs of the sum
 * of their norms (Higham 2002, section 3.1). That holds for the float32 sum over all steps of the batch, and for the
 * float64 sum in `squareOf`, whose root is taken.
 */
function squaredErrorOf(backward: Backward, batch: number, parameter: string, uses: readonly Use[]): string {
  const { op, graph, shapeOf } = backward;
  const reduced = (operator: string, value: string): string =>
    op(operator, [value, graph.int64s([-1])], { keepdims: int(0) });
  const normsOf = (factor: string): string =>
    limited(backward, op('Sqrt', [reduced('ReduceSumSquare', factor)]));
  const terms = uses.map(({ rows, columns, scale }) => {
    const isTable = shapeOf(rows).length === 2;
    const norms = isTable ? normsOf(columns) : op('Mul', [normsOf(rows), normsOf(columns)]);
    return op('Mul', [reduced('ReduceSum', norms), graph.float64(Math.max(1, Math.abs(scale)))]);
  });
  const steps = uses.reduce((sum, { columns }) => sum + Number(shapeOf(columns)[1]), 0);
  const sides = shapeOf(parameter).reduce<number>((sum, size) => sum + Number(size), 0);
  const share = (batch * steps + 3) * 2 ** -24 + Math.sqrt((sides + steps ** 2 + 3) * 2 ** -53);
  const error = op('Mul', [sumOf(backward, terms), graph.float64(share)]);
  return op('Mul', [error, error]);
}

/** The gradients of parameters from the nodes of the stacked graph that read them, and the gradients of these nodes. */
export function factoredGradients(
  backward: Backward,
  batch: number,
  {
    nodes,
    gradients,
    parameters,
    rules,
  }: {
    readonly nodes: readonly Node[];
    readonly gradients: ReadonlyMap<string, string>;
    readonly parameters: ReadonlySet<string>;
    readonly rules: GradientRules;
  },
): GradientPart {
  const { op, graph } = backward;
  const weightOf = (node: Node): string => node.inputs[node.operator === 'Gather' ? 0 : 1] ?? '';
  const gradientOf = (node: Node): string | undefined => gradients.get(node.outputs[0] ?? '');
  const readers = nodes.filter((node) => parameters.has(weightOf(node)) && gradientOf(node) !== undefined);
  const usesOf = (parameter: string): readonly Use[] =>
    readers
      .filter((node) => weightOf(node) === parameter)
      .map((node) => useOf(backward, batch, node, gradientOf(node) as string));
  /** Rows of units that are not usable become zeros, the others are multiplied if there is something to multiply by. */
  const cleaned = (value: string, { usable }: UnitFactors, factors?: string): string => {
    const column = graph.int64s([batch, 1]);
    const flat = op('Reshape', [value, graph.int64s([batch, -1])]);
    const scaled = factors === undefined ? flat : op('Mul', [flat, op('Reshape', [factors, column])]);
    return backward.reshapeLike(
      op('Where', [op('Reshape', [usable, column]), scaled, graph.float32(0)]),
      value,
    );
  };
  const matrices = [...parameters].map((parameter) => {
    const uses = usesOf(parameter);
    return { square: squareOf(backward, uses), error: squaredErrorOf(backward, batch, parameter, uses) };
  });
  return {
    squares: matrices.map(({ square }) => square),
    squaredErrors: matrices.map(({ error }) => error),
    sum(by) {
      const seeds = readers.map((node): [string, string] => [
        node.outputs[0] ?? '',
        cleaned(gradientOf(node) as string, by, by.factors),
      ]);
      const alone = readers.map((node) =>
        node.operator === 'Gather'
          ? node
          : { ...node, inputs: [cleaned(node.inputs[0] ?? '', by), weightOf(node)] },
      );
      return appendGradients(backward, {
        nodes: alone,
        seeds: new Map(seeds),
        sources: [...parameters],
        rules,
      });
    },
  };
}
