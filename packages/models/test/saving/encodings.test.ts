import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHalf } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { quantizedStorages } from '../../src/files/gguf/quantized.ts';
import { bfloat16, float16, float32, type Storage } from '../../src/files/storage/storage.ts';
import { encodings } from '../../src/saving/encodings.ts';

test('toHalf gives the nearest number of half precision', async () => {
  const half = new Float16Array(1);
  const bits = new Uint16Array(half.buffer);
  await fc.assert(
    fc.property(
      fc.oneof(fc.float({ noNaN: true }), fc.float({ min: -1e5, max: 1e5, noNaN: true })),
      (value) => {
        half[0] = value;
        assert.equal(toHalf(value), bits[0]);
      },
    ),
    { numRuns: 5_000 },
  );
});

/** The counterpart of each encoding, and how far off a value may be that comes back: a part of the largest beside it. */
const counterparts = {
  float32: [float32, 0],
  bfloat16: [bfloat16, 2 ** -8],
  float16: [float16, 2 ** -10],
  q8_0: [quantizedStorages.get(8) as Storage, 0.51 / 127],
} as const;

for (const [name, [storage, errorMax]] of Object.entries(counterparts))
  test(`${name} gives back what was written`, async () => {
    const encoding = encodings[name as keyof typeof encodings];
    const block = fc.array(fc.float({ min: -100, max: 100, noNaN: true }), { minLength: 32, maxLength: 32 });
    await fc.assert(
      fc.property(block, (given) => {
        const values = Float32Array.from(given);
        const bytes = new Uint8Array((values.length / encoding.blockValues) * encoding.blockBytes);
        encoding.encode(values, bytes);
        const read = new Float32Array(values.length);
        storage.decode(bytes, read);
        const largest = values.reduce((high, value) => Math.max(high, Math.abs(value)), 0);
        // Half precision has no scale that is smaller.
        const errorMin = 127 * 2 ** -25;
        for (const [at, value] of values.entries())
          assert.ok(Math.abs((read[at] as number) - value) <= errorMax * largest + errorMin);
      }),
    );
  });
