/**
 * What a file holds like weights although nobody trains it: exporters write masks, tables of sines and cosines or first
 * states as initializers where sizes are fixed. A constant is known by what reads it together with its values; names
 * say nothing. Where both leave a doubt it is a weight: a constant that trains costs less than a weight that does not.
 */

import type { Model, Node, Tensor } from '../../onnx/model.ts';
import { usedValues } from '../../onnx/subgraphs.ts';
import { countOf } from '../../onnx/tensor-data.ts';
import { constantValuesMax } from '../defaults.ts';

/** Why an initializer is a constant. */
export type ConstantKind =
  /** Shuts places out: far below 0 before a softmax, or 0 and 1 as factors. */
  | 'mask'
  | 'sines-and-cosines'
  /** What positions or times are multiplied by before a sine or cosine. */
  | 'frequencies'
  /** Attention's bias by distance, or its slopes (ALiBi). */
  | 'distances'
  /** Zeros with which a recurrence begins. */
  | 'first-state'
  /** The mean that is subtracted from an input, or the deviation that the difference is divided by. */
  | 'normalization'
  /** Positions, grids, anchors. */
  | 'whole-numbers';

/** An initializer that does not train unless a pattern names it. */
export interface Constant {
  readonly name: string;
  readonly shape: readonly number[];
  readonly kind: ConstantKind;
}

/** An operator's input, as `Operator:index`. */
type Place = string;

/** Operators that hand on some or all of a value's elements. */
const views = [
  'Cast',
  'Identity',
  'Reshape',
  'Flatten',
  'Squeeze',
  'Unsqueeze',
  'Transpose',
  'Slice',
  'Split',
];
const lookups = ['Gather', 'GatherElements', 'GatherND'];
const sameElements: ReadonlySet<string> = new Set([...views, ...lookups]);

/** Operators whose result is still scores, or an angle, when an input is. */
const scaling: ReadonlySet<string> = new Set([
  ...sameElements,
  ...['Add', 'Sub', 'Sum', 'Mul', 'Div', 'Neg', 'Where', 'Min', 'Max', 'Clip', 'Expand', 'Tile', 'Concat'],
]);

const softmaxes: readonly Place[] = ['Softmax:0', 'LogSoftmax:0', 'SoftmaxCrossEntropyLoss:0', 'Attention:3'];
const waves: readonly Place[] = ['Sin:0', 'Cos:0'];
const arithmetic: readonly Place[] = ['Add', 'Sub', 'Mul', 'Div'].flatMap((name) => [
  `${name}:0`,
  `${name}:1`,
]);
const multiplied: readonly Place[] = ['Mul:0', 'Mul:1', 'Div:0', 'Div:1'];
const factors: readonly Place[] = ['Mul:0', 'Mul:1', 'Sub:0', 'Sub:1', 'Div:0'];
const firstStates: readonly Place[] = ['LSTM:5', 'LSTM:6', 'GRU:5', 'RNN:5'];
const products: readonly Place[] = ['MatMul:1', 'Gemm:1', 'Conv:1', 'ConvTranspose:1'];

/** Added to a score, this leaves less of its probability than float32 can hold. */
const shutOut = 100;

/** Relative rounding of tables that were kept in half precision. */
const rounding = 1e-2;

/** So many different numbers are in order by chance once in 20,000 times. */
const orderedMin = 8;

const placesOf = ({ operator, inputs }: Node, name: string): readonly Place[] =>
  inputs.flatMap((input, index) => (input === name ? [`${operator}:${index}`] : []));

/** The values that reach one of `places` through `passing` operators. */
function leadingTo(
  { graph }: Model,
  places: readonly Place[],
  passing: ReadonlySet<string>,
): ReadonlySet<string> {
  const leading = new Set<string>();
  for (const node of graph.nodes.toReversed()) {
    const passes = passing.has(node.operator) && node.outputs.some((output) => leading.has(output));
    node.inputs.forEach((input, index) => {
      if (passes || places.includes(`${node.operator}:${index}`)) leading.add(input);
    });
  }
  return leading;
}

/** Where each value is computed with, directly or behind a view; a graph inside a node is a place of its own. */
function readersOf({ graph }: Model): ReadonlyMap<string, ReadonlySet<Place>> {
  const readers = new Map<string, Set<Place>>();
  for (const node of graph.nodes.toReversed())
    for (const name of usedValues(node)) {
      const known = readers.get(name) ?? new Set();
      const places = placesOf(node, name);
      const further =
        sameElements.has(node.operator) && node.inputs[0] === name
          ? node.outputs.flatMap((output) => [...(readers.get(output) ?? [])])
          : places.length > 0
            ? places
            : [`${node.operator}:inside`];
      readers.set(name, new Set([...known, ...further]));
    }
  return readers;
}

/** Whether a tensor has one number for each channel or feature, or for all. */
const isVector = ({ shape }: Tensor): boolean => Math.max(1, ...shape) === countOf(shape);

/** The means and deviations in (x − mean) / deviation, where x is an input as it comes, or times a number. */
function normalizing({ graph }: Model): ReadonlySet<string> {
  const vectors = new Map(graph.initializers.filter(isVector).map((tensor) => [tensor.name, tensor]));
  const raw = new Set(graph.inputs.map(({ name }) => name));
  const means = new Map<string, string>();
  const found = new Set<string>();
  for (const { operator, inputs, outputs } of graph.nodes) {
    const [x = '', by = ''] = inputs;
    const [output = ''] = outputs;
    const vector = vectors.get(by);
    const mean = means.get(x);
    const isScaled = vector !== undefined && (operator === 'Mul' || operator === 'Div');
    if (mean !== undefined && isScaled) found.add(mean).add(by);
    else if (raw.has(x) && vector && operator === 'Sub') means.set(output, by);
    else if (
      raw.has(x) &&
      (operator === 'Cast' || operator === 'Transpose' || (isScaled && vector.data.length === 1))
    )
      raw.add(output);
  }
  return found;
}

/** What is known of a file's initializers beside their values. */
interface Uses {
  readonly readers: ReadonlyMap<string, ReadonlySet<Place>>;
  readonly scores: ReadonlySet<string>;
  readonly angles: ReadonlySet<string>;
  readonly normalizing: ReadonlySet<string>;
  /** Tables of different numbers that something is multiplied by, element by element. */
  readonly factors: readonly Tensor[];
}

const valuesOf = ({ data }: Tensor): Float32Array => data as Float32Array;

const near = (value: number, expected: number): boolean =>
  Math.abs(value - expected) <= rounding * Math.abs(expected);

const largest = (values: Float32Array): number =>
  values.reduce((most, value) => Math.max(most, Math.abs(value)), 0);

/** Whether the sizes of the numbers that are not zero differ by far more than rounding. */
const varies = (values: Float32Array): boolean => {
  const most = largest(values);
  return values.some((value) => value !== 0 && Math.abs(value) < 0.9 * most);
};

/** The elements along one axis, line by line. */
function* linesOf({ shape, data }: Tensor, axis: number): Generator<Float32Array> {
  const size = shape[axis] ?? 1;
  const stride = shape.slice(axis + 1).reduce((product, length) => product * length, 1);
  for (let start = 0; start < data.length; start += size * stride)
    for (let offset = start; offset < start + stride; offset++)
      yield Float32Array.from({ length: size }, (_, index) => Number(data[offset + index * stride]));
}

/**
 * Half of a row's entries are sines and half their cosines, in any order: its squares add up to half its length. Of a
 * single row, such as a norm's gain, that is true by chance.
 */
function hasWaveRows(tensor: Tensor): boolean {
  const values = valuesOf(tensor);
  return tensor.shape.some((size, axis) => {
    let common = 0;
    const isRow = (row: Float32Array): boolean => {
      const sum = row.reduce((total, value) => total + value * value, 0);
      common ||= sum;
      return sum === 0 || near(sum, common);
    };
    return (
      size >= 4 &&
      values.length > size &&
      linesOf(tensor, axis).every(isRow) &&
      near(common, largest(values) ** 2 * Math.floor(size / 2)) &&
      varies(values)
    );
  });
}

/**
 * One table has the cosines of the angles of which another has the sines: their squares add up to the same everywhere.
 */
function hasPartner(tensor: Tensor, { factors: tables }: Uses): boolean {
  if (!tables.includes(tensor)) return false;
  const values = valuesOf(tensor);
  return tables.some((other) => {
    if (other === tensor || other.shape.join() !== tensor.shape.join()) return false;
    const partner = valuesOf(other);
    const square = (index: number): number => (values[index] ?? 0) ** 2 + (partner[index] ?? 0) ** 2;
    return values.every((_, index) => near(square(index), square(0)));
  });
}

/** Each row goes up or down by the same step, as biases by distance do. */
function isEvenlySpaced(tensor: Tensor): boolean {
  const { shape } = tensor;
  if (shape.length < 3 || (shape.at(-1) ?? 0) < 4) return false;
  return linesOf(tensor, shape.length - 1).every((row) => {
    const steps = row.subarray(1).map((value, index) => Math.abs(value - (row[index] ?? 0)));
    return steps[0] !== 0 && steps.every((step) => near(step, steps[0] ?? 0));
  });
}

/** 2^(−8/n), 2^(−16/n), …: ALiBi's slopes for n heads, and more behind them where n is no power of two. */
function areSlopes(values: Float32Array): boolean {
  const heads = 2 ** Math.floor(Math.log2(values.length));
  return values.subarray(0, heads).every((slope, head) => near(slope, 2 ** ((-8 * (head + 1)) / heads)));
}

function areFrequencies(values: Float32Array): boolean {
  const direction = Math.sign((values.at(-1) ?? 0) - (values[0] ?? 0));
  const isOrdered = values.every(
    (value, index) => value > 0 && (index === 0 || direction * (value - (values[index - 1] ?? 0)) >= 0),
  );
  return isOrdered && new Set(values).size >= orderedMin;
}

const isBinary = (values: Float32Array): boolean =>
  values.includes(0) && values.includes(1) && values.every((value) => value === 0 || value === 1);

/** Far below zero, or above where it is subtracted; a bias of classes may be as large, but has no zeros beside. */
const shutsOut = (tensor: Tensor): boolean =>
  valuesOf(tensor).some((value) => Math.abs(value) >= shutOut) &&
  (!isVector(tensor) || valuesOf(tensor).includes(0));

/** Zeros for each sample and key, the same for all heads: a mask that lets everything through. */
const isOpen = ({ shape, data }: Tensor): boolean =>
  shape.length === 4 && shape[1] === 1 && (shape[3] ?? 1) > 1 && !data.some(Boolean);

/** Whole or half numbers, of which one is beyond those that weights begin with. */
const areWhole = (values: Float32Array): boolean =>
  values.every((value) => Number.isInteger(2 * value)) &&
  values.some((value) => Math.abs(value) >= 2) &&
  values.some((value) => value !== values[0]);

/** The first that holds says what a tensor is. */
const kinds: readonly (readonly [ConstantKind, (tensor: Tensor, uses: Uses) => boolean])[] = [
  [
    'mask',
    (tensor, uses) =>
      uses.scores.has(tensor.name) &&
      !isReadAt(tensor, uses, multiplied) &&
      (shutsOut(tensor) || isOpen(tensor)),
  ],
  ['mask', (tensor, uses) => isReadAs(tensor, uses, factors) && isBinary(valuesOf(tensor))],
  ['first-state', (tensor, uses) => isReadAs(tensor, uses, firstStates) && !valuesOf(tensor).some(Boolean)],
  ['normalization', ({ name }, uses) => uses.normalizing.has(name)],
  ['frequencies', (tensor, { angles }) => angles.has(tensor.name) && areFrequencies(valuesOf(tensor))],
  [
    'distances',
    (tensor, { scores }) =>
      scores.has(tensor.name) && (isEvenlySpaced(tensor) || areSlopes(valuesOf(tensor))),
  ],
  ['sines-and-cosines', (tensor, uses) => hasPartner(tensor, uses) || hasWaveRows(tensor)],
  ['whole-numbers', (tensor, uses) => isReadAs(tensor, uses, arithmetic) && areWhole(valuesOf(tensor))],
];

type Readers = Pick<Uses, 'readers'>;

/** Whether a tensor is read at one of these places. */
const isReadAt = ({ name }: Tensor, { readers }: Readers, places: readonly Place[]): boolean =>
  places.some((place) => readers.get(name)?.has(place));

/** Whether it is read nowhere else. */
const isReadAs = ({ name }: Tensor, { readers }: Readers, places: readonly Place[]): boolean =>
  [...(readers.get(name) ?? [])].every((place) => places.includes(place));

/** The constants among initializers that could train. */
export function constantsAmong(
  model: Model,
  candidates: readonly Tensor[],
): ReadonlyMap<Tensor, ConstantKind> {
  const readers = readersOf(model);
  const uses: Uses = {
    readers,
    scores: leadingTo(model, softmaxes, scaling),
    angles: leadingTo(model, waves, new Set([...scaling, 'MatMul'])),
    normalizing: normalizing(model),
    factors: candidates.filter(
      (tensor) => isReadAs(tensor, { readers }, ['Mul:0', 'Mul:1']) && varies(valuesOf(tensor)),
    ),
  };
  return new Map(
    candidates.flatMap((tensor): [Tensor, ConstantKind][] => {
      if (isReadAt(tensor, uses, products)) return [];
      if (tensor.readRange && countOf(tensor.shape) > constantValuesMax) return [];
      const kind = kinds.find(([, holds]) => holds(tensor, uses))?.[0];
      return kind ? [[tensor, kind]] : [];
    }),
  );
}
