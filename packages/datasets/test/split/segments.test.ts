import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createRandom } from '@murmuration/base';
import { fc } from '../../../../test/properties.ts';
import { runsOf } from '../../../../test/thorough.ts';
import { createSegmentCutter } from '../../src/split/segments.ts';
import { cutSegments } from '../sampling/shard.ts';
import { textOf } from '../texts.ts';

/** Lines of all lengths, some far beyond a segment's. */
const anyText: fc.Arbitrary<Uint8Array> = fc
  .array(fc.tuple(fc.constantFrom(0, 3, 60, 500, 5_000, 20_000), fc.integer({ min: 0, max: 40 })), {
    maxLength: 12,
  })
  .map((parts) =>
    new TextEncoder().encode(
      parts
        .map(([length, count]) =>
          length === 60 ? textOf('any', count) : `${'x'.repeat(length)}\n`.repeat(count % 4),
        )
        .join(''),
    ),
  );

test('createSegmentCutter cuts a text in pieces as it cuts the whole', async () => {
  await fc.assert(
    fc.property(anyText, fc.integer({ min: 1, max: 9_000 }), fc.string(), (text, size, seed) => {
      const random = createRandom(seed);
      const cutter = createSegmentCutter();
      const ends: number[] = [];
      let end = 0;
      let told = Buffer.alloc(0);
      for (let at = 0; at < text.length || at === 0;) {
        const next = at + 1 + random.below(size);
        cutter.take(text.subarray(at, next), next >= text.length, (bytes, from, to) => {
          told = Buffer.concat([told, bytes.subarray(from, to)]);
          end += to - from;
          ends.push(end);
        });
        at = next;
      }
      assert.deepEqual(ends, cutSegments(text));
      assert.ok(told.equals(text));
    }),
    { numRuns: runsOf(500) },
  );
});

test('cutSegments searches a text without line breaks once', () => {
  let searchedBytes = 0;
  class Searched extends Uint8Array {
    override indexOf(byte: number, from = 0): number {
      searchedBytes += this.length - from;
      return super.indexOf(byte, from);
    }
  }
  const text = new Searched(2 ** 20);
  assert.equal(cutSegments(text).length, 256);
  assert.equal(searchedBytes, text.length);
});
