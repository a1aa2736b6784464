/** One unit moves the sum by at most the clipping norm, whatever a graph's activations and gradients are. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { float, int, type Model, type Tensor } from '@murmuration/graph';
import { fc } from '../../../../../test/properties.ts';
import { differentiateByUnit } from '../../../src/index.ts';
import { runModel, tensor } from '../run-model.ts';
import { type Building, modelOf, randomTensor } from './models.ts';

const [batch, steps, width] = [3, 4, 24];
const shape = [batch, steps, width];
const clipNorm = 1e-5;

type Form = (building: Building, x: string, tokens: string) => string;

const product =
  (alpha: number): Form =>
  ({ graph, weight }, x) => {
    const rows = graph.node('Reshape', [x, graph.int64s([-1, width])]);
    return graph.node('Gemm', [rows, weight('w', [width, width])], { transB: int(1), alpha: float(alpha) });
  };

/** Each way to measure a gradient: as it is, and by its factors. */
const forms: Readonly<Record<string, Form>> = {
  'a vector': ({ graph, weight }, x) => graph.node('Mul', [x, weight('w', [width])]),
  'a matrix': ({ graph, weight }, x) => graph.node('MatMul', [x, weight('w', [width, width])]),
  'a transposed matrix': product(0.5),
  'a product with a huge scale': product(1e30),
  'a product with a tiny scale': product(1e-30),
  'a table': ({ graph, weight }, _, tokens) => graph.node('Gather', [weight('w', [width, width]), tokens]),
  'a table that is also a matrix': ({ graph, weight }, x, tokens) => {
    const w = weight('w', [width, width]);
    return graph.node('Add', [graph.node('MatMul', [x, w]), graph.node('Gather', [w, tokens])]);
  },
};

/** The activations are `x`, and the gradient of the output is `dy`. */
function graphOf(form: Form): { readonly graph: Model; readonly weights: Readonly<Record<string, Tensor>> } {
  const { model, weights } = modelOf((building) => {
    const { graph } = building;
    const [x = '', dy = ''] = ['x', 'dy'].map((name) => graph.input(name, 'float32', [1, steps, width]));
    const y = form(building, x, graph.input('tokens', 'int64', [1, steps]));
    const terms = graph.node('Mul', [graph.node('Reshape', [y, graph.int64s([1, steps, width])]), dy]);
    graph.node('ReduceSum', [terms], { keepdims: int(0) }, 'loss');
  });
  return { graph: differentiateByUnit(model, { loss: 'loss', parameters: ['w'], clipNorm, batch }), weights };
}

const exponent = fc.integer({ min: -44, max: 38 });
const units = fc.record({
  seed: fc.nat(),
  /** Powers of ten of the activations, and of the gradient as a whole. */
  activations: exponent,
  gradient: fc.oneof(fc.integer({ min: -7, max: 7 }), exponent),
  /** Steps come in pairs whose gradients cancel but for this share. */
  remainder: fc.constantFrom(undefined, 0, 1e-7, 1e-6, 1e-4, 1e-2),
});

/** The first unit has the scale; the others are ordinary. */
function valuesOf(seed: string, power: number, second: number | undefined): Tensor {
  const values = Array.from(randomTensor(shape, seed).data as Float32Array);
  const isPaired = (at: number): boolean => second !== undefined && Math.floor(at / width) % 2 === 1;
  const first = (at: number): number =>
    10 ** power * (isPaired(at) ? (second ?? 0) * (values[at - width] ?? 0) : (values[at] ?? 0));
  return tensor(
    shape,
    values.map((value, at) => (at < steps * width ? first(at) : value)),
  );
}

for (const [name, form] of Object.entries(forms))
  test(`differentiateByUnit bounds what one unit adds to the gradient of ${name}, at any scale`, async () => {
    const { graph, weights } = graphOf(form);
    const tokens = tensor([batch, steps], [1, 1, 2, 2, 1, 2, 3, 4, 2, 1, 0, 0], 'int64');
    await fc.assert(
      fc.property(units, async ({ seed, activations, gradient, remainder }) => {
        const x = valuesOf(`x ${seed}`, activations, remainder === undefined ? undefined : 1);
        const dy = valuesOf(
          `dy ${seed}`,
          gradient - activations,
          remainder === undefined ? undefined : remainder - 1,
        );
        const sumWith = async (weight: number): Promise<Float32Array> => {
          const feeds = { ...weights, x, dy, tokens, 'unit:weights': tensor([batch], [weight, 1, 1]) };
          return (await runModel(graph, feeds))['gradient:w'] as Float32Array;
        };
        const [without, withUnit] = [await sumWith(0), await sumWith(1)];
        const moved = Math.hypot(...Array.from(withUnit, (value, at) => value - (without[at] as number)));
        assert.ok(moved <= 1.001 * clipNorm, `moved by ${moved / clipNorm} clipping norms`);
      }),
      { numRuns: 150, examples: [[{ seed: 0, activations: -23, gradient: -5, remainder: undefined }]] },
    );
  });

test('differentiateByUnit loses no small squares beside a large one', async () => {
  const length = 2 ** 16;
  const { model, weights } = modelOf(({ graph, weight }) => {
    const terms = graph.node('Mul', [graph.input('x', 'float32', [1, length]), weight('w', [length])]);
    graph.node('ReduceSum', [terms], { keepdims: int(0) }, 'loss');
  });
  const x = tensor([2, length], new Float32Array(2 * length).fill(2e-4).fill(1, 0, 64));
  const graph = differentiateByUnit(model, { loss: 'loss', parameters: ['w'], clipNorm, batch: 2 });
  const outputs = await runModel(graph, { ...weights, x, 'unit:weights': tensor([2], [1, 0]) });
  const moved = Math.sqrt(
    (outputs['gradient:w'] as Float32Array).reduce((sum, value) => sum + value ** 2, 0),
  );
  assert.ok(Math.abs(moved / clipNorm - 1) < 1e-6, `moved by ${moved / clipNorm} clipping norms`);
});
