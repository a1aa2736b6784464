import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createGraphBuilder, type Dimension, type GraphBuilder, int, type Model } from '@murmuration/graph';
import { recognizeRotations } from '../../../src/autodiff/passes/recognize-rotations.ts';
import { tensor } from '../run-model.ts';
import { assertEqualResults, operatorCounts } from './equal-results.ts';

const [batch, heads, length, width] = [2, 3, 5, 8];
const half = width / 2;
const last = { axis: int(-1) };

interface Written {
  /** Cosines or sines: what is said of their halves is true whatever the angles are. */
  readonly angles: (builder: GraphBuilder, operator: string) => string;
  readonly halves: (builder: GraphBuilder, x: string) => readonly string[];
  /** The half that comes first, negated, when they are exchanged. */
  readonly first: 0 | 1;
  readonly type: 'float32' | 'float64';
}

const sliced = (builder: GraphBuilder, x: string): readonly string[] =>
  [
    [0, half],
    [half, 2 ** 40],
  ].map((limits) =>
    builder.node('Slice', [x, ...[...limits, 3].map((limit) => builder.int64s([limit]))], {}, 'half'),
  );

/** Angles that are an input, twice side by side. */
const twice =
  (shape: readonly Dimension[]): Written['angles'] =>
  (builder, operator) => {
    const given = builder.input(`${operator}.angles`, 'float32', [...shape, half]);
    return builder.node(operator, [builder.node('Concat', [given, given], last)]);
  };

const plain: Written = { angles: twice([length]), halves: sliced, first: 1, type: 'float32' };

const rotated = (changes: Partial<Written>): Model => {
  const { angles, halves, first, type } = { ...plain, ...changes };
  const builder = createGraphBuilder('rotated');
  const shape = [batch, heads, length, width];
  const x = builder.input('x', type, shape);
  const parts = halves(builder, x);
  const turned = [builder.node('Neg', [parts[first] ?? '']), parts[1 - first] ?? ''];
  const sines = builder.node('Mul', [builder.node('Concat', turned, last), angles(builder, 'Sin')]);
  const cosines = builder.node('Mul', [x, angles(builder, 'Cos')]);
  builder.output(builder.node('Add', [cosines, sines]), type, shape);
  const model = builder.model();
  return { ...model, irVersion: 11, opsets: { ...model.opsets, '': 23 } };
};

const table =
  (period: number): Written['angles'] =>
  (builder, operator) => {
    const values = Array.from(
      { length: 9 * width },
      (_, index) => Math.floor(index / width) + (index % period),
    );
    const all = builder.initializer({ ...tensor([9, width], values), name: `${operator}.table` });
    return builder.node(operator, [builder.node('Gather', [all, builder.int64s([1, 8, 2, 3, 0])])]);
  };

const written: Readonly<Record<string, Partial<Written>>> = {
  'angles of each position': {},
  'angles with axes for batch and heads': { angles: twice([1, 1, length]) },
  'angles of each sequence': { angles: twice([batch, 1, length]) },
  'a table of which both halves are equal': { angles: table(half) },
  'angles that are scaled': {
    angles: (builder, operator) =>
      builder.node('Mul', [plain.angles(builder, operator), builder.float32(1.25)]),
  },
  'angles that get axes later': {
    angles: (builder, operator) =>
      builder.node('Unsqueeze', [twice([batch, length])(builder, operator), builder.int64s([1])]),
  },
  'halves made by Split': {
    halves: (builder, x) => builder.nodes('Split', [x, builder.int64s([half, half])], ['a', 'b'], last),
  },
};

for (const [name, changes] of Object.entries(written))
  test(`recognizeRotations finds RotaryEmbedding written with ${name}`, async () => {
    const model = rotated(changes);
    const found = recognizeRotations(model);
    const { RotaryEmbedding, Add, Neg } = operatorCounts(found);
    assert.deepEqual({ RotaryEmbedding, Add, Neg }, { RotaryEmbedding: 1, Add: undefined, Neg: undefined });
    await assertEqualResults(model, found);
  });

const others: Readonly<Record<string, Partial<Written>>> = {
  'angles that are given whole': {
    angles: (builder, operator) => builder.input(operator, 'float32', [length, width]),
  },
  'halves of different angles': {
    angles: (builder, operator) => {
      const parts = ['a', 'b'].map((name) => builder.input(`${operator}.${name}`, 'float32', [length, half]));
      return builder.node(operator, [builder.node('Concat', parts, last)]);
    },
  },
  'a table of neighbours that are equal': { angles: table(width) },
  'angles of each head': { angles: twice([heads, length]) },
  'one angle for all positions': { angles: twice([1]) },
  'the first half negated': { first: 0 },
  'overlapping halves': {
    halves: (builder, x) => {
      const [first = ''] = sliced(builder, x);
      return [first, first];
    },
  },
};

for (const [name, changes] of Object.entries(others))
  test(`recognizeRotations leaves a sum with ${name} as it is`, () => {
    const model = rotated(changes);
    assert.equal(recognizeRotations(model), model);
  });
