import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom, fromHalf, toHalf } from '@murmuration/base';
import { createGraphBuilder, int, type Model, type Tensor } from '@murmuration/graph';
import { fc } from '../../../../../test/properties.ts';
import { storedWidths } from '../../../src/autodiff/frozen/frozen-weights.ts';
import {
  differentiate,
  type FrozenWeight,
  frozenValues,
  readStored,
  readWeights,
  type StoredWidth,
  storedLayout,
  storeWeights,
} from '../../../src/index.ts';
import { runModel, tensor } from '../run-model.ts';

const noise = (length: number, seed: string): Float32Array => {
  const random = createRandom(seed);
  return Float32Array.from({ length }, () => (random.unit() + random.unit() + random.unit() - 1.5) / 8);
};

/** What becomes of a matrix on so many bits. */
function stored(values: Float32Array, shape: readonly number[], bits: StoredWidth): Float32Array {
  const weights = [{ name: 'w', shape, bits }];
  const blob = storeWeights(weights, frozenValues([{ name: 'w', data: values }]));
  return readWeights(weights, blob).tensor('w');
}

test('toHalf rounds to the nearest number of half precision, and fromHalf reads it', async () => {
  for (let bits = 0; bits < 0x1_0000; bits++) {
    const value = fromHalf(bits);
    if (!Number.isNaN(value)) assert.equal(toHalf(value), bits);
  }
  assert.ok(Number.isNaN(fromHalf(toHalf(Number.NaN))));
  assert.equal(fromHalf(toHalf(65_519)), 65_504);
  assert.equal(fromHalf(toHalf(65_520)), Number.POSITIVE_INFINITY);
  await fc.assert(
    fc.property(fc.float({ min: -65_504, max: 65_504, noNaN: true }), (value) => {
      const error = Math.abs(fromHalf(toHalf(value)) - value);
      assert.ok(error <= Math.max(Math.abs(value) * 2 ** -11, 2 ** -25), `${value}`);
    }),
  );
});

/** What the smallest scales of half precision lose: 127 steps that are each off by 2⁻²⁵. */
const dust = 127 * 2 ** -25;

/** Largest error as a share of the largest value in a block of 32: half of a step, and what a scale loses. */
const errorMax: Readonly<Record<StoredWidth, number>> = { 16: 2 ** -11, 8: 0.51 / 127, 4: 0.2 };

test('storeWeights keeps each value within half a step of its block', async () => {
  const value = fc.float({ min: -8, max: 8, noNaN: true });
  const row = fc.array(value, { minLength: 64, maxLength: 64 });
  await fc.assert(
    fc.property(fc.array(row, { minLength: 1, maxLength: 3 }), (rows) => {
      const values = Float32Array.from(rows.flat());
      for (const bits of storedWidths) {
        const read = stored(values, [rows.length, 64], bits);
        for (let start = 0; start < values.length; start += 32) {
          const block = values.subarray(start, start + 32);
          const largest = block.reduce((most, each) => Math.max(most, Math.abs(each)), 0);
          block.forEach((each, index) => {
            const error = Math.abs(each - (read[start + index] as number));
            assert.ok(error <= errorMax[bits] * largest + dust, `${bits} bits: ${each} is off by ${error}`);
          });
        }
      }
    }),
  );
});

test('storeWeights gives back what a GGUF file holds on as many bits', () => {
  const random = createRandom('gguf');
  const blocks = (number: (scale: number) => number): Float32Array =>
    Float32Array.from({ length: 64 * 64 }, (_, i) => number(fromHalf(toHalf(0.01 + (i >> 5) / 1e4))));
  const eights = blocks((scale) => scale * (random.below(255) - 127));
  for (let i = 0; i < eights.length; i += 32) eights[i] = 127 * fromHalf(toHalf(0.01 + (i >> 5) / 1e4));
  assert.deepEqual(stored(eights, [64, 64], 8), eights);
  const fours = blocks((scale) => scale * (random.below(16) - 8));
  for (let i = 0; i < fours.length; i += 32) fours[i] = -8 * fromHalf(toHalf(0.01 + (i >> 5) / 1e4));
  assert.deepEqual(stored(fours, [64, 64], 4), fours);
});

const embedding = { name: 'embedding', shape: [70, 64] } as const;
const inner = { name: 'inner', shape: [128, 64] } as const;
const outer = { name: 'outer', shape: [128, 64] } as const;
const vector = { name: 'gain', shape: [64] } as const;
const shapes: readonly FrozenWeight[] = [embedding, inner, outer, vector];

/** Looks up rows, multiplies by matrices of either orientation, and by the embedding once more; trains a vector. */
function network(): Model {
  const builder = createGraphBuilder('network');
  const tokens = builder.input('tokens', 'int64', [2, 3]);
  for (const { name, shape } of shapes) builder.input(name, 'float32', shape);
  const x = builder.node('Reshape', [builder.node('Gather', ['embedding', tokens]), builder.int64s([6, 64])]);
  const moved = builder.node('Mul', [x, builder.input('trained', 'float32', [64])]);
  const hidden = builder.node('Tanh', [builder.node('Gemm', [moved, 'inner'], { transB: int(1) })]);
  const narrow = builder.node('Mul', [builder.node('MatMul', [hidden, 'outer']), 'gain']);
  const logits = builder.node('Gemm', [narrow, 'embedding'], { transB: int(1) });
  builder.node('ReduceMean', [builder.node('Mul', [logits, logits])], { keepdims: int(0) }, 'loss');
  builder.output('loss', 'float32', []);
  return builder.model();
}

for (const bits of storedWidths)
  test(`readStored computes with ${bits} bits what float32 of the same weights gives, gradients too`, async () => {
    const weights: readonly FrozenWeight[] = shapes.map((each) =>
      each === vector ? each : { ...each, bits },
    );
    const given = frozenValues(
      weights.map(({ name, shape }) => ({
        name,
        data: noise(
          shape.reduce((product, size) => product * size, 1),
          name,
        ),
      })),
    );
    const blob = storeWeights(weights, given);
    const values = readWeights(weights, blob);
    const model = differentiate(network(), { loss: 'loss', parameters: ['trained'] });
    const samples = {
      tokens: tensor([2, 3], [3, 69, 0, 7, 3, 11], 'int64'),
      trained: tensor([64], noise(64, 'trained')),
    };
    const floats = Object.fromEntries(
      weights.map(({ name, shape }) => [name, tensor(shape, values.tensor(name))]),
    );
    const parts = [...storedLayout(weights).parts.values()].flat().map((part): [string, Tensor] => {
      const { type, shape, offset, bytes } = part;
      const held = blob.slice(offset, offset + bytes).buffer;
      const typed = { float32: Float32Array, float16: Uint16Array, int8: Int8Array, uint8: Uint8Array };
      const data = new typed[type as keyof typeof typed](held);
      return [part.name, { name: part.name, type, shape, data }];
    });
    const expected = await runModel(model, { ...samples, ...floats });
    for (const bytesMax of [undefined, 10_000]) {
      const stored = readStored(model, weights, bytesMax);
      const got = await runModel(stored, { ...samples, ...Object.fromEntries(parts) });
      assert.deepEqual(Object.keys(got), ['loss', 'gradient:trained']);
      assert.equal(
        stored.graph.nodes.some(({ operator }) => operator === 'Slice'),
        bytesMax !== undefined,
      );
      for (const [name, right] of Object.entries(expected)) {
        const size = Math.hypot(...right);
        assert.ok(size > 0);
        right.forEach((each, index) => {
          assert.ok(Math.abs(each - (got[name]?.[index] as number)) < 1e-6 * size, `${name}[${index}]`);
        });
      }
    }
  });
