import { test } from 'node:test';
import { float, int, ints } from '@murmuration/graph';
import { fc } from '../../../../../test/properties.ts';
import { isThorough } from '../../../../../test/thorough.ts';
import { assertByUnit, sensitivityOf } from './by-hand.ts';
import { type Building, modelOf, randomTokens } from './models.ts';

interface Sizes {
  readonly length: number;
  readonly width: number;
}

/** Goes on from a value [batch, length, width] to another of that shape. */
type Layer = (building: Building, x: string, sizes: Sizes, variant: number) => string;

/** A weight that exists already if another layer has it: what several uses give it is measured as one. */
function shared(building: Building, name: string, shape: readonly number[]): string {
  return Object.hasOwn(building.weights, name) ? name : building.weight(name, shape);
}

const layers: Readonly<Record<string, Layer>> = {
  product: (building, x, { width }, variant) =>
    building.graph.node('MatMul', [x, shared(building, `matrix${variant}`, [width, width])]),
  rows(building, x, { length, width }, variant) {
    const { graph } = building;
    const flat = graph.node('Reshape', [x, graph.int64s([-1, width])]);
    const matrix = shared(building, `matrix${variant}`, [width, width]);
    const bias = shared(building, 'vector', [width]);
    const attributes = { transB: int(1), alpha: float(0.5), beta: float(2) };
    const rows = graph.node('Gemm', [flat, matrix, bias], attributes);
    return graph.node('Reshape', [rows, graph.int64s([-1, length, width])]);
  },
  /** The weight is the first factor, and works along the sequence. */
  mixing: (building, x, { length }) =>
    building.graph.node('MatMul', [shared(building, 'mixer', [length, length]), x]),
  attention({ graph }, x, _, variant) {
    const turned = graph.node('Transpose', [x], { perm: ints([0, 2, 1]) });
    const scores = graph.node('MatMul', [x, turned]);
    return graph.node('MatMul', [graph.node('Softmax', [scores], { axis: int(variant === 0 ? -1 : 1) }), x]);
  },
  normalization: (building, x, { width }) =>
    building.graph.node(
      'LayerNormalization',
      [x, shared(building, 'vector', [width]), shared(building, 'shift', [width])],
      { epsilon: float(0.1) },
    ),
  activation: ({ graph }, x, _, variant) => graph.node(variant === 0 ? 'Tanh' : 'Gelu', [x]),
  scaled: (building, x, { length, width }, variant) =>
    building.graph.node('Mul', [
      x,
      shared(building, `factor${variant}`, variant === 0 ? [] : [length, width]),
    ]),
  /** Of the weight's own square, turned around. */
  derived(building, x, { width }, variant) {
    const { graph } = building;
    const matrix = shared(building, `matrix${variant}`, [width, width]);
    const square = graph.node('Mul', [matrix, matrix]);
    return graph.node('MatMul', [x, graph.node('Transpose', [square], { perm: ints([1, 0]) })]);
  },
  /** A learned row in the place of the first. */
  token(building, x, { length, width }) {
    const { graph } = building;
    const batch = graph.node('Shape', [x], { start: int(0), end: int(1) });
    const shape = graph.node('Concat', [batch, graph.int64s([1, width])], { axis: int(0) });
    const row = graph.node('Expand', [shared(building, 'vector', [width]), shape]);
    const rest = graph.node('Slice', [x, ...[1, length, 1].map((each) => graph.int64s([each]))]);
    return length === 1 ? graph.node('Add', [x, row]) : graph.node('Concat', [row, rest], { axis: int(1) });
  },
};

const ignored = -100;
const vocabulary = 5;

type Loss = (building: Building, x: string, sizes: Sizes) => void;

const losses: Readonly<Record<string, Loss>> = {
  mean({ graph }, x) {
    graph.node('ReduceMean', [graph.node('Mul', [x, x])], { keepdims: int(0) }, 'loss');
  },
  sum({ graph }, x) {
    graph.node('ReduceSum', [graph.node('Mul', [x, x])], { keepdims: int(0) }, 'loss');
  },
  /** By the table that the tokens come from. */
  tokens(building, x, { width }) {
    const { graph } = building;
    const table = shared(building, 'table', [vocabulary, width]);
    const flat = graph.node('Reshape', [x, graph.int64s([-1, width])]);
    const scores = graph.node('MatMul', [flat, graph.node('Transpose', [table], { perm: ints([1, 0]) })]);
    const targets = graph.node('Reshape', ['targets', graph.int64s([-1])]);
    graph.node('SoftmaxCrossEntropyLoss', [scores, targets], { ignore_index: int(ignored) }, 'loss');
  },
};

const step = fc.record({
  layer: fc.constantFrom(...Object.keys(layers)),
  variant: fc.nat(1),
  adds: fc.boolean(),
});

const graphs = fc.record({
  batch: fc.integer({ min: 1, max: 4 }),
  length: fc.integer({ min: 1, max: 4 }),
  width: fc.integer({ min: 1, max: 5 }),
  steps: fc.array(step, { minLength: 1, maxLength: 5 }),
  loss: fc.constantFrom(...Object.keys(losses)),
  seed: fc.nat(1000),
  clipNorm: fc.constantFrom(0.01, 1, 1000),
  filler: fc.nat(3),
});

/** The two units' gradients of the mixer are 0.00965 and −0.00968. */
const cancelling = {
  batch: 2,
  length: 1,
  width: 5,
  steps: ['rows', 'mixing'].map((layer) => ({ layer, variant: 0, adds: false })),
  loss: 'tokens',
  seed: 999,
  clipNorm: 0.01,
  filler: 2,
};

/** The last digit of the weights moves these gradients by up to 1e-4. */
const illConditioned = {
  batch: 4,
  length: 4,
  width: 5,
  steps: [
    { layer: 'normalization', variant: 0, adds: false },
    { layer: 'token', variant: 0, adds: true },
    { layer: 'rows', variant: 1, adds: false },
    { layer: 'attention', variant: 0, adds: false },
    { layer: 'attention', variant: 1, adds: false },
  ],
  loss: 'tokens',
  seed: 992,
  clipNorm: 1000,
  filler: 2,
};

test('differentiateByUnit gives what one sample at a time gives, for any graph of known operators', async () => {
  const property = fc.property(
    graphs,
    async ({ batch, length, width, steps, loss, seed, clipNorm, filler }) => {
      const sizes = { length, width };
      const { model, weights } = modelOf((building) => {
        const { graph } = building;
        const tokens = graph.input('tokens', 'int64', ['batch', length]);
        graph.input('targets', 'int64', ['batch', length]);
        let x = graph.node('Gather', [building.weight('table', [vocabulary, width]), tokens]);
        for (const { layer, variant, adds } of steps) {
          const next = layers[layer]?.(building, x, sizes, variant) ?? x;
          x = adds ? graph.node('Add', [x, next]) : next;
        }
        losses[loss]?.(building, x, sizes);
      });
      const targets = randomTokens([batch, length], vocabulary, `targets ${seed}`);
      const data = (targets.data as BigInt64Array).map((target, index) =>
        index % length > 0 && target === 0n ? BigInt(ignored) : target,
      );
      const samples = {
        tokens: randomTokens([batch, length], vocabulary, `tokens ${seed}`),
        targets: { ...targets, data },
      };
      const counts = Array.from({ length: batch }, (_, unit) => (unit === filler ? 0 : 1));
      const given = { model, parameters: Object.keys(weights), clipNorm, weights, samples, counts };
      // Few graphs are ill-conditioned, and measuring that is slow.
      await assertByUnit(given).catch(async () => assertByUnit(given, await sensitivityOf(given)));
    },
  );
  const examples = [[cancelling], [illConditioned]];
  await fc.assert(property, { numRuns: examples.length + (isThorough ? 500 : 40), examples });
});
