import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fc } from '../../../test/properties.ts';
import { chunkLength, valueBits } from '../src/defaults.ts';
import { addSparse, DeltaError, decodeDelta, denseOf, encodeDelta, shardLength } from '../src/index.ts';
import { anySettings, anyVector, header, heavyTailed } from './vectors.ts';

const squares = (values: Float32Array): number => values.reduce((sum, value) => sum + value * value, 0);

test('decodeDelta returns header, settings, rising indices of nonzero values with their signs', async () => {
  await fc.assert(
    fc.property(anyVector, anySettings, (vector, settings) => {
      const bytes = encodeDelta(vector, header, settings);
      const decoded = decodeDelta(bytes, { parameters: vector.length, expected: header });
      assert.deepEqual(decoded.header, header);
      assert.deepEqual(decoded.settings, { ...settings });
      const { indices, values, length } = decoded.delta;
      assert.equal(length, vector.length);
      indices.forEach((index, i) => {
        assert.ok(i === 0 || index > (indices[i - 1] as number));
        assert.equal(Math.sign(values[i] as number), Math.sign(vector[index] as number));
      });
    }),
    { numRuns: 300 },
  );
});

test('decodeDelta accepts only what encodeDelta writes: decoding and encoding again gives the same bytes', async () => {
  await fc.assert(
    fc.property(anyVector, anySettings, (vector, settings) => {
      const bytes = encodeDelta(vector, header, settings);
      const { delta } = decodeDelta(bytes, { parameters: vector.length });
      assert.deepEqual(encodeDelta(denseOf(delta), header, settings), bytes);
    }),
    { numRuns: 300 },
  );
});

test('a dense delta has every nonzero value and one encoding, and only a reader with kMax accepts it', async () => {
  const anyK = fc.oneof(fc.integer({ min: 1_025, max: chunkLength }), fc.constant(chunkLength));
  await fc.assert(
    fc.property(anyVector, anyK, fc.constantFrom(...valueBits), (vector, k, bits) => {
      const [bytes, parameters] = [encodeDelta(vector, header, { k, bits }), vector.length];
      const decoded = denseOf(decodeDelta(bytes, { parameters, kMax: k }).delta);
      assert.deepEqual(encodeDelta(decoded, header, { k, bits }), bytes);
      if (k === chunkLength)
        assert.ok(decoded.every((value, at) => Math.sign(value) === Math.sign(vector[at])));
      assert.throws(() => decodeDelta(bytes, { parameters }), { code: 'bad-settings' });
    }),
  );
});

test('a dense delta fills whole shards, also with a zero at the end of each chunk', () => {
  const vector = heavyTailed(shardLength + chunkLength, createRandom('dense'));
  const limits = { parameters: vector.length, kMax: chunkLength };
  for (const values of [vector, vector.map((value, at) => ((at + 1) % chunkLength ? value : 0))]) {
    const { delta } = decodeDelta(encodeDelta(values, header, { k: chunkLength, bits: 8 }), limits);
    assert.ok(squares(denseOf(delta).map((value, at) => value - values[at])) < 1e-3 * squares(values));
  }
});

test('encodeDelta is deterministic, wherever the vector lies in memory', () => {
  const vector = heavyTailed(9_000, createRandom('place'));
  const shifted = new Float32Array(9_003);
  shifted.set(vector, 3);
  const settings = { k: 64, bits: 2 } as const;
  assert.deepEqual(encodeDelta(shifted.subarray(3), header, settings), encodeDelta(vector, header, settings));
});

test('encodeDelta says of a vector that comes in chunks what it says of the whole', async () => {
  await fc.assert(
    fc.property(anyVector, anySettings, (vector, settings) => {
      const scratch = new Float32Array(chunkLength);
      const source = {
        length: vector.length,
        chunk(start: number, end: number): Float32Array {
          scratch.fill(Number.NaN);
          scratch.set(vector.subarray(start, end));
          return scratch.subarray(0, end - start);
        },
      };
      assert.deepEqual(encodeDelta(source, header, settings), encodeDelta(vector, header, settings));
    }),
  );
});

test('addSparse leaves the rounded difference where the delta speaks, and every other bit', async () => {
  await fc.assert(
    fc.property(anyVector, anySettings, (vector, settings) => {
      const { delta } = decodeDelta(encodeDelta(vector, header, settings), { parameters: vector.length });
      const decoded = denseOf(delta);
      const expected = vector.map((value, i) => Math.fround(value - (decoded[i] as number)));
      const sent = new Set(delta.indices);
      const residual = vector.slice();
      addSparse(residual, delta, -1);
      const [words, before, difference] = [residual, vector, expected].map(
        (values) => new Uint32Array(values.buffer),
      ) as [Uint32Array, Uint32Array, Uint32Array];
      words.forEach((bits, i) => {
        assert.equal(bits, sent.has(i) ? difference[i] : before[i], `value ${i}`);
      });
    }),
    { numRuns: 200 },
  );
});

test('encodeDelta with 1 bit leaves the squared error that the mean magnitude of the sent values gives', () => {
  const vector = heavyTailed(3 * chunkLength, createRandom('error bound'));
  const { delta } = decodeDelta(encodeDelta(vector, header, { k: 64, bits: 1 }), {
    parameters: vector.length,
  });
  const residual = vector.slice();
  addSparse(residual, delta, -1);
  for (let start = 0; start < vector.length; start += chunkLength) {
    const chunk = vector.subarray(start, start + chunkLength);
    const mean =
      [...chunk]
        .map(Math.abs)
        .sort((a, b) => b - a)
        .slice(0, 64)
        .reduce((a, b) => a + b) / 64;
    const expected = squares(chunk) - 64 * mean * mean;
    const error = squares(residual.subarray(start, start + chunkLength));
    assert.ok(
      Math.abs(error - expected) <= 64 * (mean * 2 ** -8) ** 2 + 1e-9 * expected,
      `${error} ${expected}`,
    );
  }
});

test('encodeDelta never makes a normal vector longer by its error, and more bits err less', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 1_024 }), (seed, k) => {
      const vector = heavyTailed(chunkLength + 100, createRandom(seed));
      const [one, two, four, eight] = valueBits.map((bits) => {
        const { delta } = decodeDelta(encodeDelta(vector, header, { k, bits }), {
          parameters: vector.length,
        });
        const residual = vector.slice();
        addSparse(residual, delta, -1);
        return squares(residual);
      }) as [number, number, number, number];
      const whole = squares(vector);
      assert.ok(one < whole);
      assert.ok(two <= one + 1e-4 * whole);
      assert.ok(four <= two + 1e-4 * whole);
      assert.ok(eight <= four + 1e-4 * whole);
    }),
    { numRuns: 50 },
  );
});

/** What a contribution costs on the wire besides its delta: the gossiped announcement. */
const announcementBytes = 500;

for (const [bits, timesSmaller] of [
  [1, 220],
  [2, 190],
] as const)
  test(`encodeDelta at k 64 and ${bits} bit is at least ${timesSmaller} times smaller than float32 on the wire`, () => {
    for (const length of [900_000, 10_000_000]) {
      const vector = heavyTailed(length, createRandom(`wire ${length}`));
      const onTheWire = encodeDelta(vector, header, { k: 64, bits }).length + announcementBytes;
      const times = (4 * length) / onTheWire;
      assert.ok(times >= timesSmaller && timesSmaller >= 150, `${length} values: ${times}`);
    }
  });

const throws = (call: () => unknown, code: string): void => {
  assert.throws(call, (error) => error instanceof DeltaError && error.code === code);
};

test('encodeDelta refuses vectors and settings that have no encoding', () => {
  const one = Float32Array.of(1);
  const settings = { k: 64, bits: 1 } as const;
  throws(() => encodeDelta(new Float32Array(5_000), header, settings), 'zero');
  throws(() => encodeDelta(new Float32Array(0), header, settings), 'zero');
  for (const value of [Number.NaN, -Number.NaN, Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY]) {
    const vector = heavyTailed(5_000, createRandom('not finite'));
    vector[4_999] = value;
    throws(() => encodeDelta(vector, header, settings), 'not-finite');
  }
  for (const k of [0, -1, 1.5, 4_097, Number.NaN])
    throws(() => encodeDelta(one, header, { k, bits: 1 }), 'bad-settings');
  throws(() => encodeDelta(one, header, { k: 64, bits: 3 as 2 }), 'bad-settings');
  throws(() => encodeDelta(one, { ...header, base: new Uint8Array(31) }, settings), 'wrong-header');
});

test('encodeDelta keeps the extremes of float32 finite and positive', () => {
  const largest = 3.4028234663852886e38;
  for (const vector of [
    Float32Array.of(2 ** -149),
    Float32Array.of(-largest, largest),
    Float32Array.of(2 ** -149, 1),
  ])
    for (const bits of valueBits) {
      const { delta } = decodeDelta(encodeDelta(vector, header, { k: 1_024, bits }), {
        parameters: vector.length,
      });
      for (const value of delta.values) assert.ok(value !== 0 && Number.isFinite(value), `${value}`);
    }
});
