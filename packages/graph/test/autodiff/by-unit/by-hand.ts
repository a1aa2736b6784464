/** What clipping by unit should give: one unit at a time, by the ordinary gradient of a batch of one. */

import assert from 'node:assert/strict';
import { createRandom } from '@murmuration/base';
import type { Model, Tensor } from '@murmuration/graph';
import { differentiate, differentiateByUnit, gradientName } from '../../../src/index.ts';
import { runModel, tensor } from '../run-model.ts';

export interface ByUnitCase {
  /** The model, whose inputs have the symbol `batch` as first axis. */
  readonly model: Model;
  /** `loss` unless given. */
  readonly loss?: string;
  readonly parameters: readonly string[];
  readonly clipNorm: number;
  /** Values of parameters and other weights. */
  readonly weights: Readonly<Record<string, Tensor>>;
  /** Values of the other inputs, of all units. */
  readonly samples: Readonly<Record<string, Tensor>>;
  /** 1 for a unit, 0 for filler. */
  readonly counts: readonly number[];
}

export interface ByUnitResult {
  readonly loss: number;
  readonly norms: readonly number[];
  readonly gradients: Readonly<Record<string, Float64Array>>;
  /** The same sums, of absolute values. */
  readonly magnitudes: Readonly<Record<string, Float64Array>>;
}

/** The model with its data inputs as long as one sample. */
export const withOneSample = (model: Model, samples: ByUnitCase['samples']): Model =>
  withSizes(model, cut(samples, 0, Object.values(samples)[0]?.shape[0] ?? 1));

/** The model with its data inputs as long as they are. */
export const withSizes = (model: Model, samples: ByUnitCase['samples']): Model => ({
  ...model,
  graph: {
    ...model.graph,
    inputs: model.graph.inputs.map((input) => ({
      ...input,
      shape: samples[input.name]?.shape ?? input.shape ?? [],
    })),
    outputs: model.graph.outputs.map(({ name, type }) => ({ name, type })),
  },
});

/** One unit's part of all samples, of which each has as many rows as any other. */
function cut(samples: ByUnitCase['samples'], unit: number, units: number): Record<string, Tensor> {
  return Object.fromEntries(
    Object.entries(samples).map(([name, { type, shape, data }]): [string, Tensor] => {
      const [rows = 1, ...rest] = shape;
      const size = data.length / units;
      const part = data.slice(unit * size, (unit + 1) * size);
      return [name, { name, type, shape: [rows / units, ...rest], data: part as Float32Array }];
    }),
  );
}

/** Sums in double precision. */
export async function byHand(given: ByUnitCase): Promise<ByUnitResult> {
  const { model, loss = 'loss', parameters, clipNorm, weights, samples, counts } = given;
  const single = differentiate(withSizes(model, cut(samples, 0, counts.length)), { loss, parameters });
  const units: Readonly<Record<string, Float32Array | Float64Array>>[] = [];
  for (const unit of counts.keys())
    units.push(await runModel(single, { ...weights, ...cut(samples, unit, counts.length) }));
  const gradientOf = (unit: number, name: string): Float32Array =>
    (units[unit]?.[gradientName(name)] ?? new Float32Array()) as Float32Array;
  const lengths = counts.map((_, unit) =>
    Math.sqrt(
      parameters.reduce(
        (sum, name) => gradientOf(unit, name).reduce((total, value) => total + value ** 2, sum),
        0,
      ),
    ),
  );
  const factors = lengths.map((norm, unit) =>
    counts[unit] === 0 || !Number.isFinite(norm) ? 0 : clipNorm / Math.max(clipNorm, norm),
  );
  const sumOf = (name: string, term = (value: number) => value): Float64Array => {
    const sum = new Float64Array(gradientOf(0, name).length);
    for (const [unit, factor] of factors.entries())
      if (factor > 0)
        for (const [at, value] of gradientOf(unit, name).entries())
          sum[at] = (sum[at] ?? 0) + factor * term(value);
    return sum;
  };
  const counted = [...units.keys()].filter((unit) => counts[unit] !== 0);
  const losses = counted.map((unit) => units[unit]?.[loss]?.[0] ?? Number.NaN);
  return {
    loss: losses.reduce((sum, each) => sum + each, 0) / Math.max(1, counted.length),
    norms: lengths.map((norm, unit) => (counts[unit] === 0 ? 0 : norm)),
    gradients: Object.fromEntries(parameters.map((name) => [name, sumOf(name)])),
    magnitudes: Object.fromEntries(parameters.map((name) => [name, sumOf(name, Math.abs)])),
  };
}

/** How far two lists lie apart, as a share of the length of the first, or of a least length. */
function distance(expected: ArrayLike<number>, actual: ArrayLike<number>, least: number): number {
  const values = Array.from(expected);
  const apart = Math.hypot(...values.map((value, index) => value - (actual[index] ?? Number.NaN)));
  return apart === 0 ? 0 : apart / Math.max(least, Math.hypot(...values));
}

const tolerance = 1e-5;
/** Where a parameter has less of the whole gradient, rounding of large values that cancel each other shows. */
const smallShare = 1e-2;
/** Where the units cancel each other, a sum in float32 is still off by a few last digits of its terms. */
const roundingOfTerms = 4 * 2 ** -23;

/** What is expected of a graph; absent norms are not compared. */
type Expected = Omit<ByUnitResult, 'norms'> & { readonly norms: readonly number[] | undefined };

/** Fails unless a graph's outputs are as expected. Only a measured `sensitivity` allows for more rounding. */
export function assertSame(
  expected: Expected,
  outputs: Readonly<Record<string, ArrayLike<number>>>,
  parameters: readonly string[],
  loss = 'loss',
  sensitivity = 0,
): void {
  const compare = (name: string, wanted: ArrayLike<number>, got: ArrayLike<number> = [], least = 0): void => {
    assert.equal(got.length, wanted.length, name);
    const far = distance(wanted, got, least);
    assert.ok(far <= Math.max(tolerance, 4 * sensitivity), `${name}: a distance of ${far}`);
  };
  if (Number.isNaN(expected.loss)) assert.ok(Number.isNaN(outputs[loss]?.[0]), 'loss');
  else compare('loss', [expected.loss], outputs[loss]);
  if (expected.norms) compare('norms', expected.norms, outputs['unit:norms']);
  const total = Math.hypot(...parameters.flatMap((name) => Array.from(expected.gradients[name] ?? [])));
  for (const name of parameters) {
    const rounding = roundingOfTerms * Math.hypot(...(expected.magnitudes[name] ?? []));
    const least = Math.max(total * smallShare, sensitivity > 0 ? rounding / tolerance : 0);
    compare(name, expected.gradients[name] ?? [], outputs[gradientName(name)], least);
  }
}

/** Fails unless loss, norms and the sum of clipped gradients are what one unit at a time gives. */
export async function assertByUnit(given: ByUnitCase, sensitivity = 0): Promise<void> {
  const { model, loss = 'loss', parameters, clipNorm, weights, samples, counts } = given;
  const graph = differentiateByUnit(withOneSample(model, samples), {
    loss,
    parameters,
    clipNorm,
    batch: counts.length,
  });
  const outputs = await runModel(graph, {
    ...weights,
    ...samples,
    'unit:weights': tensor([counts.length], counts),
  });
  assertSame(await byHand(given), outputs, parameters, loss, sensitivity);
}

/** How far the expected gradients themselves move when the weights change in their last digit. */
export async function sensitivityOf(given: ByUnitCase): Promise<number> {
  const random = createRandom('last digits');
  const nudge = (value: number): number => value * (1 + (2 * random.unit() - 1) * 2 ** -23);
  const { gradients } = await byHand(given);
  const total = Math.hypot(...Object.values(gradients).flatMap((values) => [...values]));
  const distances: number[] = [];
  for (let trial = 0; trial < 8; trial++) {
    const weights = structuredClone(given.weights);
    for (const { data } of Object.values(weights)) data.set(data.map(nudge));
    const moved = await byHand({ ...given, weights });
    for (const name of given.parameters)
      distances.push(distance(gradients[name], moved.gradients[name], total * smallShare));
  }
  return Math.max(...distances);
}
