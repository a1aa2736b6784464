/**
 * Puts single operators in the place of the expressions that exporters write for them: they have faster kernels, and
 * gradients that hold fewer values. One entry per expression; what it matches and what takes its place compute the
 * same up to rounding.
 */

import {
  type Attributes,
  float,
  int,
  intOf,
  type Model,
  microsoft,
  type Node,
  text,
} from '../../onnx/model.ts';
import { fusedModel } from './pass.ts';
import { type Facts, factsOf, type Match, matchPattern, type Pattern } from './pattern.ts';

/** An operator with its inputs and attributes. */
interface Replacement {
  readonly operator: string;
  /** Where the operator is not ONNX's own. */
  readonly domain?: string;
  readonly inputs: readonly string[];
  readonly attributes: Attributes;
}

interface Recognition {
  readonly pattern: Pattern;
  /** What takes the expression's place; undefined when the match is none after all. */
  replace(match: Match, facts: Facts): Replacement | undefined;
}

const add = (...inputs: readonly Pattern[]): Pattern => ({ operator: 'Add', inputs });
const multiply = (...inputs: readonly Pattern[]): Pattern => ({ operator: 'Mul', inputs });
const divide = (...inputs: readonly Pattern[]): Pattern => ({ operator: 'Div', inputs });
const either = (...patterns: readonly Pattern[]): Pattern => ({ either: patterns });
const power = (base: Pattern, exponent: number): Pattern => ({ operator: 'Pow', inputs: [base, exponent] });
const unary = (operator: string, x: Pattern): Pattern => ({ operator, inputs: [x] });

/** ½·x·(1 + f) in the ways in which it is written. */
const halfGate = (f: Pattern): Pattern => {
  const gate = add(f, 1);
  return either(
    multiply('x', multiply(gate, 0.5)),
    multiply(multiply('x', gate), 0.5),
    multiply(multiply('x', 0.5), gate),
  );
};

const cube = either(power('x', 3), multiply('x', multiply('x', 'x')), multiply('x', power('x', 2)));
const tanhOfCubic = unary('Tanh', multiply(add('x', multiply(cube, 0.044715)), Math.sqrt(2 / Math.PI)));
const erfOfScaled = unary('Erf', either(multiply('x', Math.SQRT1_2), divide('x', Math.SQRT2)));

const gelu =
  (approximate: 'tanh' | 'none') =>
  ({ values }: Match): Replacement => ({
    operator: 'Gelu',
    inputs: [values.get('x') ?? ''],
    attributes: { approximate: text(approximate) },
  });

/** x·σ(αx): SiLU where α is 1. */
const quickGelu: Recognition['replace'] = ({ values, constants }) => ({
  operator: 'QuickGelu',
  domain: microsoft,
  inputs: [values.get('x') ?? ''],
  attributes: { alpha: float(constants.get('alpha') ?? 1) },
});

const meanOf = (x: Pattern, as: string): Pattern => ({
  operator: 'ReduceMean',
  inputs: [x, `${as}.axes`],
  as,
});
const centred: Pattern = { operator: 'Sub', inputs: ['x', meanOf('x', 'mean')] };
const squared = either(multiply(centred, centred), power(centred, 2));
const deviation = unary('Sqrt', add(meanOf(squared, 'variance'), { constant: 'epsilon' }));
const normal = either(divide(centred, deviation), multiply(centred, unary('Reciprocal', deviation)));

/** Whether a reduction is over the last axis of x, which stays as a dimension of 1. */
function isOverLast({ nodes, values }: Match, name: string, rank: number, facts: Facts): boolean {
  const node = nodes.get(name);
  const axis = facts.scalarOf(values.get(`${name}.axes`) ?? '');
  return node !== undefined && intOf(node, 'keepdims', 1) === 1 && (axis === -1 || axis === rank - 1);
}

/** A normalization of x over its last axis, whose `weights` are vectors as long as that, with means called `means`. */
const normalization =
  (
    operator: string,
    weights: readonly string[],
    means: readonly string[],
    attributes: Attributes = {},
  ): Recognition['replace'] =>
  (match, facts) => {
    const { values, constants } = match;
    const inputs = ['x', ...weights].map((name) => values.get(name) ?? '');
    const [shape, ...others] = inputs.map(facts.shapeOf);
    const width = shape?.at(-1);
    const areVectors = others.every((own) => own?.length === 1 && own[0] === width);
    const areOverLast = means.every((name) => isOverLast(match, name, shape?.length ?? 0, facts));
    if (typeof width !== 'number' || !areVectors || !areOverLast) return undefined;
    const epsilon = float(constants.get('epsilon') ?? 0);
    return { operator, inputs, attributes: { axis: int(-1), epsilon, ...attributes } };
  };

const rootMeanSquare = unary(
  'Sqrt',
  add(meanOf(either(power('x', 2), multiply('x', 'x')), 'mean'), { constant: 'epsilon' }),
);
const byRootMeanSquare = either(
  divide('x', rootMeanSquare),
  multiply('x', either(unary('Reciprocal', rootMeanSquare), divide(1, rootMeanSquare))),
);

const recognitions: readonly Recognition[] = [
  { pattern: halfGate(tanhOfCubic), replace: gelu('tanh') },
  { pattern: halfGate(erfOfScaled), replace: gelu('none') },
  {
    pattern: multiply('x', unary('Sigmoid', either('x', multiply('x', { constant: 'alpha' })))),
    replace: quickGelu,
  },
  {
    pattern: add(multiply(normal, 'gain'), 'bias'),
    replace: normalization('LayerNormalization', ['gain', 'bias'], ['mean', 'variance']),
  },
  {
    pattern: multiply(byRootMeanSquare, 'gain'),
    replace: normalization('SimplifiedLayerNormalization', ['gain'], ['mean'], { stash_type: int(1) }),
  },
];

/** Puts operators in the place of expressions, the largest first. float32 only: the operators have no other kernels. */
export function recognizeOperators(model: Model): Model {
  const facts = factsOf(model);
  /** A constant with more dimensions than the input gives the expression's value these, but not the operator's. */
  const hasRank = (x: string, output: string): boolean => {
    const rank = facts.shapeOf(output)?.length;
    return rank !== undefined && facts.shapeOf(x)?.length === rank;
  };
  const replaced = (node: Node): Node => {
    const output = node.outputs[0] ?? '';
    if (facts.typeOf(output) !== 'float32') return node;
    for (const { pattern, replace } of recognitions) {
      const match = matchPattern(pattern, output, facts);
      const replacement = match && replace(match, facts);
      if (!replacement || !hasRank(replacement.inputs[0] ?? '', output)) continue;
      return { ...node, domain: '', ...replacement };
    }
    return node;
  };
  return fusedModel(model, model.graph.nodes.map(replaced));
}
