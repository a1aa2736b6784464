/**
 * Rows that are named many times, in sizes whose work onnxruntime shares out among threads: their sums must be the same
 * with several threads as with one.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import {
  createGraphBuilder,
  type GraphBuilder,
  graphAttribute,
  int,
  type Tensor,
  text,
  writeModel,
} from '@murmuration/graph';
import { InferenceSession, Tensor as RuntimeTensor } from 'onnxruntime-node';
import { isThorough } from '../../../../../test/thorough.ts';
import { differentiate } from '../../../src/index.ts';
import { tensor } from '../run-model.ts';

const rows = 4;
const width = 256;
const picks = 8_192;
const runs = isThorough ? 12 : 3;

const random = createRandom('threads');
const uniform = (shape: readonly number[]): Tensor =>
  tensor(
    shape,
    Array.from({ length: shape.reduce((product, size) => product * size, 1) }, () => random.unit() - 0.5),
  );
const chosen = (count: number, below: number): readonly number[] =>
  Array.from({ length: count }, () => random.below(below));

/** Each gives, of a table, what the loss weighs element by element. */
const readers: Readonly<Record<string, (builder: GraphBuilder, table: string) => string>> = {
  Gather: (builder, table) => builder.node('Gather', [table, builder.int64s(chosen(picks, rows))]),
  'Gather along another axis': (builder, table) =>
    builder.node('Gather', [builder.node('Transpose', [table]), builder.int64s(chosen(picks, rows))], {
      axis: int(1),
    }),
  GatherND: (builder, table) => {
    const square = builder.node('Reshape', [table, builder.int64s([2, rows / 2, width])]);
    const places = builder.node('Reshape', [
      builder.int64s(Array.from({ length: picks }, () => [random.below(2), random.below(rows / 2)]).flat()),
      builder.int64s([picks, 2]),
    ]);
    return builder.node('GatherND', [square, places]);
  },
  ScatterND: (builder, table) => {
    const places = builder.node('Reshape', [builder.int64s(chosen(picks, rows)), builder.int64s([picks, 1])]);
    const updates = builder.initializer({ ...uniform([picks, width]), name: 'updates' });
    const added = builder.node('ScatterND', [table, places, updates], { reduction: text('add') });
    return builder.node('Mul', [added, table]);
  },
  'Gather in a Loop': (builder, table) => {
    const body = builder.subgraph('body');
    const turn = body.input('turn', 'int64', []);
    const goes = body.input('goes', 'bool', []);
    const first = body.node('Mul', [turn, body.int64(picks / 4)]);
    const picked = body.node('Add', [first, body.int64s(chosen(picks / 4, 1))]);
    const places = body.node('Mod', [
      body.node('Add', [picked, body.int64s(chosen(picks / 4, rows))]),
      body.int64(rows),
    ]);
    body.output(body.node('Identity', [goes]), 'bool', []);
    body.output(body.node('Gather', [table, places]), 'float32', [picks / 4, width]);
    return builder.node('Loop', [builder.int64(4), ''], { body: graphAttribute(body.graph()) });
  },
};

for (const [name, read] of Object.entries(readers))
  test(`gradient of ${name} is the same with several threads as with one`, async () => {
    const builder = createGraphBuilder('rows');
    const table = builder.input('table', 'float32', [rows, width]);
    const values = read(builder, table);
    const weighed = builder.node('Mul', [values, builder.node('Sin', [values])]);
    builder.node('ReduceSum', [weighed], { keepdims: int(0) }, 'loss');
    builder.output('loss', 'float32', []);
    const bytes = writeModel(differentiate(builder.model(), { loss: 'loss', parameters: ['table'] }));
    const { data, shape } = uniform([rows, width]);
    const feeds = { table: new RuntimeTensor('float32', data as Float32Array, shape) };
    const gradients = async (threads: number, times: number): Promise<readonly Float32Array[]> => {
      const session = await InferenceSession.create(bytes, {
        intraOpNumThreads: threads,
        logSeverityLevel: 3,
      });
      const found: Float32Array[] = [];
      for (let time = 0; time < times; time++)
        found.push((await session.run(feeds))['gradient:table']?.data as Float32Array);
      await session.release();
      return found;
    };
    const [expected = new Float32Array()] = await gradients(1, 1);
    const largest = expected.reduce((most, value) => Math.max(most, Math.abs(value)), 0);
    for (const found of await gradients(2, runs)) {
      const error = expected.reduce(
        (most, value, index) => Math.max(most, Math.abs(value - (found[index] ?? Number.NaN))),
        0,
      );
      assert.ok(error <= 1e-5 * largest, `differs by ${error} of at most ${largest}`);
    }
  });
