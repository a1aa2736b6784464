import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rowBytesWithin } from '../../src/session/validation-size.ts';

/** The rows that fit into 250 ms, of `count` rows with 10 bytes, where a call takes 5 ms and a row `rowMs`. */
const rowsOf = async (count: number, rowMs: number): Promise<number> =>
  (await rowBytesWithin(250, async (bytesMax) => {
    const rows = Math.min(count, Math.max(1, Math.floor(bytesMax / 10)));
    return { bytes: 10 * rows, tookMs: 5 + rows * rowMs };
  })) / 10;

test('rowBytesWithin fills the time, whatever a call costs by itself', async () => {
  const rows = await rowsOf(100_000, 0.1);
  assert.ok(rows > 2_300 && rows <= 2_450, `${rows}`);
});

test('rowBytesWithin keeps within its bounds', async () => {
  assert.deepEqual([await rowsOf(100_000, 0.001), await rowsOf(100_000, 50)], [16_384, 128]);
});

test('rowBytesWithin does not take a small validation split for a fast model', async () => {
  const rows = await rowsOf(30, 1);
  assert.ok(rows > 200 && rows <= 245, `${rows}`);
});
