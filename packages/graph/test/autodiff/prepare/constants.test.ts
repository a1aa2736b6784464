import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import {
  createGraphBuilder,
  float32Tensor,
  type GraphBuilder,
  int,
  type Model,
  parametersKey,
  parametersOf,
} from '@murmuration/graph';
import {
  type ConstantKind,
  exportModel,
  frozenOf,
  type PreparedTraining,
  prepareTraining,
  type Trainable,
} from '../../../src/index.ts';
import { tensor } from '../run-model.ts';
import { assertClose, feedsOf, run, throwsRequest } from './text-case.ts';

const time = 4;
const width = 8;

const grid = (shape: readonly number[], valueAt: (row: number, column: number) => number): number[] => {
  const columns = shape.at(-1) ?? 1;
  const length = shape.reduce((product, size) => product * size, 1);
  return Array.from({ length }, (_, index) => valueAt(Math.floor(index / columns), index % columns));
};

const noise = (length: number): number[] => {
  const random = createRandom('noise');
  return Array.from({ length }, () => random.unit() - 0.5);
};

const angle = (row: number, column: number): number => row / 100 ** ((2 * column) / width);

/** The values of one initializer, and how a graph uses it beside hidden values [batch, time, width]. */
interface Case {
  readonly shape: readonly number[];
  readonly values: readonly number[];
  readonly use: (builder: GraphBuilder, name: string, hidden: string) => string;
}

const added = (builder: GraphBuilder, name: string, hidden: string): string =>
  builder.node('Add', [hidden, name]);
const multiplied = (builder: GraphBuilder, name: string, hidden: string): string =>
  builder.node('Mul', [hidden, name]);
const lookedUp = (builder: GraphBuilder, name: string, hidden: string): string =>
  builder.node('Add', [hidden, builder.node('Gather', [name, builder.int64s([0, 1, 2, 3])])]);

/** Attention's scores [batch, 2, time, time], what is done to them, and their softmax. */
const scored =
  (change: (builder: GraphBuilder, name: string, scores: string) => string): Case['use'] =>
  (builder, name, hidden) => {
    const heads = builder.node('Reshape', [hidden, builder.int64s([-1, 2, time, time])]);
    return builder.node('Softmax', [change(builder, name, heads)]);
  };

const recurrent: Case['use'] = (builder, name, hidden) => {
  builder.initializer(float32Tensor('w', noise(width * width), [1, width, width]));
  builder.initializer(float32Tensor('r', noise(width * width), [1, width, width]));
  const first = builder.node('Slice', [name, builder.int64s([0]), builder.int64s([1]), builder.int64s([0])]);
  return builder.nodes('RNN', [hidden, 'w', 'r', '', '', first], ['y'], { hidden_size: int(width) })[0] ?? '';
};

const causal =
  (shut: number) =>
  (row: number, column: number): number =>
    column > row % time ? shut : 0;
const maskShape = [2, 1, time, time];
const mask = (shut: number): Case => ({
  shape: maskShape,
  values: grid(maskShape, causal(shut)),
  use: scored(added),
});

const constants: Readonly<Record<string, readonly [ConstantKind, Case]>> = {
  'a mask of the lowest number': ['mask', mask(-3.4028234663852886e38)],
  'a mask of -∞': ['mask', mask(Number.NEGATIVE_INFINITY)],
  'a mask of -100': ['mask', mask(-100)],
  'a mask that lets everything through': ['mask', mask(0)],
  'a mask that is subtracted': [
    'mask',
    { ...mask(1e10), use: scored((builder, name, scores) => builder.node('Sub', [scores, name])) },
  ],
  'a mask of factors': [
    'mask',
    {
      shape: [time, time],
      values: grid([time, time], (row, column) => Number(column <= row)),
      use: scored(multiplied),
    },
  ],
  'a table of positions that is added': [
    'sines-and-cosines',
    {
      shape: [1, time, width],
      values: grid([time, width], (row, column) =>
        column % 2 === 0 ? Math.sin(angle(row, column / 2)) : Math.cos(angle(row, (column - 1) / 2)),
      ),
      use: added,
    },
  ],
  'a table of positions that is looked up, first sines, then cosines': [
    'sines-and-cosines',
    {
      shape: [time + 2, width],
      values: grid([time + 2, width], (row, column) =>
        column < width / 2 ? Math.sin(angle(row, column)) : Math.cos(angle(row, column - width / 2)),
      ),
      use: lookedUp,
    },
  ],
  'a bias by distance': [
    'distances',
    {
      shape: [2, time, time],
      values: grid([2, time, time], (row, column) => -0.3 * Math.abs((row % time) - column)),
      use: scored(added),
    },
  ],
  'slopes of distances': [
    'distances',
    {
      shape: [2, 1, 1],
      values: [2 ** -4, 2 ** -8],
      use: scored((builder, name, scores) => {
        const distances = builder.node('Cast', [builder.int64s([0, 1, 2, 3])], { to: int(1) });
        return builder.node('Add', [scores, builder.node('Mul', [name, distances])]);
      }),
    },
  ],
  'frequencies of angles': [
    'frequencies',
    {
      shape: [width],
      values: grid([width], (_, column) => 100 ** (-column / width)),
      use: (builder, name, hidden) => builder.node('Sin', [builder.node('Mul', [hidden, name])]),
    },
  ],
  'a first state of zeros': [
    'first-state',
    { shape: [2, time, width], values: grid([2, time, width], () => 0), use: recurrent },
  ],
  'a grid': [
    'whole-numbers',
    { shape: [time, width], values: grid([time, width], (row, column) => row + column), use: added },
  ],
};

const weights: Readonly<Record<string, Case>> = {
  'a learned table of positions': { shape: [1, time, width], values: noise(time * width), use: added },
  'a learned table that is looked up': { shape: [time, width], values: noise(time * width), use: lookedUp },
  'a bias of zeros': { shape: [width], values: grid([width], () => 0), use: added },
  'factors of one': { shape: [width], values: grid([width], () => 1), use: multiplied },
  'a bias that keeps what a recurrence knows': {
    shape: [width],
    values: [0, 0, 1, 1, 0, 0, 0, 0],
    use: added,
  },
  'factors whose squares add up to half their number': {
    shape: [width],
    values: [1, 0.9, 0.8, 0.7, 0.6, 0.5, 0.5, 0.447],
    use: multiplied,
  },
  'factors that begin evenly spaced': {
    shape: [1, 1, width],
    values: grid([width], (_, column) => column / width),
    use: multiplied,
  },
  'a relative bias that begins at zero': {
    shape: [1, 2, time, time],
    values: grid([2, time, time], () => 0),
    use: scored(added),
  },
  'a learned relative bias': {
    shape: [1, 2, time, time],
    values: noise(2 * time * time).map((value) => 60 * value),
    use: scored(added),
  },
  'temperatures of heads': { shape: [1, 2, 1, 1], values: [9.7, 100.1], use: scored(multiplied) },
  'a large bias of classes': {
    shape: [width],
    values: noise(width).map((value) => 900 * value),
    use: (builder, name, hidden) => builder.node('Softmax', [added(builder, name, hidden)]),
  },
  'a learned first state': { shape: [2, time, width], values: noise(2 * time * width), use: recurrent },
  'a layer that begins at zero': {
    shape: [width, width],
    values: grid([width, width], () => 0),
    use: (builder, name, hidden) => builder.node('MatMul', [hidden, name]),
  },
  'a layer of whole numbers': {
    shape: [width, 2],
    values: grid([width, 2], (row) => row),
    use: (builder, name, hidden) => builder.node('MatMul', [hidden, name]),
  },
  'a token of zeros': {
    shape: [1, 1, width],
    values: grid([width], () => 0),
    use: (builder, name, hidden) => builder.node('Concat', [name, hidden], { axis: int(1) }),
  },
};

/** y = use(x·first), with the case's initializer named `it`. */
function modelOf({ shape, values, use }: Case): Model {
  const builder = createGraphBuilder('case');
  builder.input('x', 'float32', ['batch', time, width]);
  builder.initializer(float32Tensor('first', noise(width * width), [width, width]));
  builder.initializer(float32Tensor('it', values, shape));
  builder.output(use(builder, 'it', builder.node('MatMul', ['x', 'first'])), 'float32');
  return builder.model();
}

const prepare = (model: Model, trains: Trainable = { kind: 'all' }): PreparedTraining =>
  prepareTraining(model, { loss: { kind: 'mse' }, trains });
const namesOf = ({ model }: PreparedTraining): readonly string[] =>
  parametersOf(model).map(({ name }) => name);

for (const [what, [kind, given]] of Object.entries(constants))
  test(`prepareTraining does not train ${what}`, () => {
    const prepared = prepare(modelOf(given));
    assert.deepEqual(prepared.constants, [{ name: 'it', shape: given.shape, kind }]);
    assert.ok(namesOf(prepared).includes('first') && !namesOf(prepared).includes('it'));
  });

for (const [what, given] of Object.entries(weights))
  test(`prepareTraining trains ${what}`, () => {
    const prepared = prepare(modelOf(given));
    assert.deepEqual(prepared.constants, []);
    assert.ok(namesOf(prepared).includes('it'));
  });

/** x·first·`first factors` + x·first·`second factors`, as rotary embeddings use cosines and sines. */
function rotated(valuesAt: readonly [typeof angle, typeof angle]): PreparedTraining {
  const shape = [1, time, width];
  const use: Case['use'] = (builder, name, hidden) => {
    builder.initializer(float32Tensor('other', grid(shape, valuesAt[1]), shape));
    return builder.node('Add', [multiplied(builder, name, hidden), multiplied(builder, 'other', hidden)]);
  };
  return prepare(modelOf({ shape, values: grid(shape, valuesAt[0]), use }));
}

test('prepareTraining does not train cosines and their sines, but factors that are both close to one', () => {
  const waves = rotated([
    (row, column) => 1.1 * Math.cos(angle(row, column)),
    (row, column) => 1.1 * Math.sin(angle(row, column)),
  ]);
  assert.deepEqual(
    waves.constants.map(({ name, kind }) => [name, kind]),
    [
      ['it', 'sines-and-cosines'],
      ['other', 'sines-and-cosines'],
    ],
  );
  const scales = rotated([(row, column) => 1 + angle(row, column) / 1e3, (row) => 1 - row / 1e3]);
  assert.deepEqual(scales.constants, []);
});

/** (x − mean) / deviation, times a matrix, with an attention mask large enough to leave the graph. */
function imageNetwork(): Model {
  const builder = createGraphBuilder('image');
  const x = builder.input('x', 'float32', ['batch', 3, 40, 40]);
  builder.initializer(float32Tensor('mean', [0.4, 0.5, 0.6], [3, 1, 1]));
  builder.initializer(float32Tensor('deviation', [0.2, 0.3, 0.2], [3, 1, 1]));
  builder.initializer(float32Tensor('weight', noise(1_600), [40, 40]));
  builder.initializer(
    float32Tensor(
      'attention.mask',
      grid([40, 40], (row, column) => (column > row ? -1e9 : 0)),
      [40, 40],
    ),
  );
  const normal = builder.node('Div', [builder.node('Sub', [x, 'mean']), 'deviation']);
  const scores = builder.node('MatMul', [normal, 'weight']);
  builder.node('Softmax', [builder.node('Add', [scores, 'attention.mask'])], {}, 'y');
  builder.output('y', 'float32');
  return builder.model();
}

test('prepareTraining keeps constants as they are: small ones in the graph, large ones frozen', async () => {
  const file = imageNetwork();
  const prepared = prepare(file);
  assert.deepEqual(namesOf(prepared), ['weight']);
  assert.deepEqual(
    prepared.constants.map(({ name, kind }) => [name, kind]),
    [
      ['mean', 'normalization'],
      ['deviation', 'normalization'],
      ['attention.mask', 'mask'],
    ],
  );
  const frozen = frozenOf(prepared.model);
  assert.deepEqual(
    frozen.map(({ name }) => name),
    ['attention.mask'],
  );
  const x = tensor([1, 3, 40, 40], noise(4_800));
  const feeds = {
    x,
    targets: x,
    ...feedsOf(parametersOf(prepared.model), prepared.parameters),
    ...feedsOf(frozen, prepared.frozen.tensor('attention.mask')),
  };
  assertClose(await run(prepared.model, 'y', feeds), await run(file, 'y', { x }));
});

test('prepareTraining trains a constant when a pattern matches it and no weight', () => {
  const choose = (...patterns: string[]): readonly string[] =>
    namesOf(prepare(imageNetwork(), { kind: 'pattern', patterns }));
  assert.deepEqual(choose('deviation', 'weight'), ['deviation', 'weight']);
  assert.deepEqual(choose('*'), ['weight']);
  assert.deepEqual(choose('t'), ['weight']);
  assert.deepEqual(choose('!attention.mask'), ['weight']);
  const patterns = ['!nothing'];
  throwsRequest(
    { loss: { kind: 'mse' }, trains: { kind: 'pattern', patterns } },
    /"nothing"/,
    imageNetwork(),
  );
});

test('exportModel reads the parameters that a run was founded with, also where one is a constant', () => {
  const { model, parameters, frozen } = prepare(imageNetwork());
  const mask = frozen.tensor('attention.mask');
  const declarations = [
    ...parametersOf(model),
    { name: 'attention.mask', shape: [40, 40], initial: { kind: 'given' }, decays: true },
  ];
  const { 'murmuration.frozen': _, ...metadata } = model.metadata;
  const founded: Model = {
    ...model,
    metadata: { ...metadata, [parametersKey]: JSON.stringify(declarations) },
  };
  assert.deepEqual(
    parametersOf(founded).map(({ name }) => name),
    ['weight', 'attention.mask'],
  );
  const exported = exportModel(founded, { parameters: Float32Array.from([...parameters, ...mask]) });
  const restored = exported.graph.initializers.find(({ name }) => name === 'attention.mask');
  assert.deepEqual(restored?.data, mask);
});
