import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SampleSettings } from '@murmuration/base';
import { validationBytes } from '../../src/session/validation-size.ts';

/** The rows that fit into 250 ms, of `count` rows with 10 bytes, where a call takes 100 ms and a row `rowMs`. */
const rowsOf = async (
  count: number,
  rowMs: number,
  data: SampleSettings = { kind: 'arrays' },
): Promise<number> =>
  (await validationBytes(data, 250, async (bytesMax) => {
    const rows = Math.min(count, Math.max(1, Math.floor(bytesMax / 10)));
    return { bytes: 10 * rows, tookMs: 100 + rows * rowMs };
  })) / 10;

test('validationBytes fills the time, whatever a call costs by itself', async () => {
  const rows = await rowsOf(100_000, 0.1);
  assert.ok(rows > 2_300 && rows <= 2_510, `${rows}`);
});

test('validationBytes keeps within its bounds', async () => {
  assert.deepEqual([await rowsOf(100_000, 0.001), await rowsOf(100_000, 50)], [16_384, 128]);
});

test('validationBytes does not take a small validation split for a fast model', async () => {
  const rows = await rowsOf(30, 1);
  assert.ok(rows > 200 && rows <= 260, `${rows}`);
});

test('validationBytes does not shrink the sample of a table on a busy machine', async () => {
  const label = { name: 'outcome', classes: ['no', 'yes'] };
  assert.equal(await rowsOf(100_000, 50, { kind: 'table', columns: [], label }), 16_384);
});
