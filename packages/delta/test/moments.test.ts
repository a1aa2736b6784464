import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fc } from '../../../test/properties.ts';
import { DeltaError, decodeDelta, encodeDelta } from '../src/index.ts';
import { anySettings, anyVector, header } from './vectors.ts';

const anyMoments = fc
  .array(fc.oneof(fc.constant(0), fc.float({ min: Math.fround(1e-14), max: 50_000, noNaN: true })), {
    minLength: 1,
    maxLength: 50,
  })
  .map((values) => Float32Array.from(values));

test('a delta carries its author’s second moments: zeros as they are, others an eighth off at most', async () => {
  await fc.assert(
    fc.property(anyVector, anySettings, anyMoments, (vector, settings, moments) => {
      const bytes = encodeDelta(vector, header, settings, moments);
      const limits = { parameters: vector.length, moments: moments.length };
      const decoded = decodeDelta(bytes, limits);
      decoded.moments.forEach((value, index) => {
        const expected = moments[index] as number;
        assert.ok(Math.abs(value - expected) <= expected / 8, `${expected} became ${value}`);
      });
      assert.deepEqual(encodeDelta(vector, header, settings, decoded.moments), bytes);
      const without = decodeDelta(encodeDelta(vector, header, settings), limits);
      assert.deepEqual(without.delta, decoded.delta);
      assert.equal(without.moments.length, 0);
    }),
    { numRuns: 200 },
  );
});

test('second moments outside the range go to its ends', () => {
  const vector = Float32Array.of(1);
  const bytes = encodeDelta(vector, header, { k: 1, bits: 1 }, Float32Array.of(1e-20, 1e20));
  assert.deepEqual([...decodeDelta(bytes, { parameters: 1, moments: 2 }).moments], [0, 57_344]);
});

test('decodeDelta refuses another number of second moments than the run’s', () => {
  const vector = Float32Array.of(1, 2, 3);
  const bytes = encodeDelta(vector, header, { k: 64, bits: 1 }, new Float32Array(5));
  const isTrailing = (error: unknown): boolean => error instanceof DeltaError && error.code === 'trailing';
  for (const moments of [undefined, 0, 4, 6])
    assert.throws(
      () => decodeDelta(bytes, { parameters: 3, ...(moments === undefined ? {} : { moments }) }),
      isTrailing,
    );
});
