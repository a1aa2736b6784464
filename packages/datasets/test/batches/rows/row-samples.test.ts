import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EngineError } from '@murmuration/base';
import { createInput } from '../../../src/batches/inputs.ts';
import type { Column } from '../../../src/batches/rows/column.ts';
import { readRowData } from '../../../src/batches/rows/row-samples.ts';
import type { SkippedSamples } from '../../../src/batches/samples.ts';

/** Row r is r. */
const column = (rows: number, closed: string[] = []): Column => ({
  input: 'x',
  type: 'float32',
  rows,
  sample: [],
  rowBytes: 4,
  read(row, target, at) {
    target[at] = row;
  },
  close: () => closed.push('x'),
});

test('readRowData trains on nine tenths of the rows and evaluates on the others', async () => {
  const data = await readRowData({ paths: ['rows'], splitSeed: 's', batch: 18, open: () => [column(20)] });
  const batch = { x: createInput('float32', [18]) };
  await data.source({ seed: 'peer', position: 0 }).fill(batch);
  const request = { data: undefined, part: 'held-out', batch: 4, bytesMax: undefined } as const;
  const heldOut = await Array.fromAsync(await data.batches(request), ({ inputs }) =>
    Array.from(inputs.x?.data ?? [], Number),
  );
  const all = [...Array.from(batch.x.data, Number), ...heldOut.flat()];
  assert.deepEqual(
    all.toSorted((left, right) => left - right),
    Array.from({ length: 20 }, (_, row) => row),
  );
});

test('readRowData closes what it opened for one evaluation, and what has too few rows', async () => {
  const closed: string[] = [];
  const read = (rows: number) =>
    readRowData({ paths: [], splitSeed: 's', batch: 1, open: () => [column(rows, closed)] });
  const request = { data: ['rows'], part: 'all', batch: 4, bytesMax: undefined } as const;
  const evaluate = async (rows: number, part: 'all' | 'held-out' = 'all') =>
    Array.fromAsync(await (await read(rows)).batches({ ...request, part }));
  assert.equal((await evaluate(6)).length, 2);
  assert.equal(closed.length, 1);
  await assert.rejects(evaluate(1, 'held-out'), { code: 'too-little-data' });
  assert.equal(closed.length, 2);
  assert.equal((await evaluate(1)).length, 1);
});

test('readRowData measures a part of all rows from everywhere, since they may be sorted', async () => {
  const data = await readRowData({ paths: [], splitSeed: 's', batch: 1, open: () => [column(100)] });
  const request = { data: ['rows'], part: 'all', batch: 4, bytesMax: 4 * 4 } as const;
  const [batch, ...more] = await Array.fromAsync(await data.batches(request));
  assert.deepEqual([Array.from(batch?.inputs.x?.data ?? [], Number), more.length], [[0, 25, 50, 75], 0]);
});

/** A column in which some rows cannot be used. */
const damaged = (rows: number, bad: readonly number[]): Column => ({
  ...column(rows),
  read(row, target, at) {
    if (bad.includes(row)) throw new EngineError(`row ${row} is bad`, { code: 'bad-samples', row });
    target[at] = row;
  },
});

test('readRowData leaves out a bad row of hundreds, says so, and goes on at the same place', async () => {
  const told: SkippedSamples[] = [];
  const read = () =>
    readRowData({
      paths: ['rows'],
      splitSeed: 's',
      batch: 90,
      open: () => [damaged(200, [7, 8])],
      onSkipped: (skipped) => told.push(skipped),
    });
  const batch = { x: createInput('float32', [90]) };
  const source = (await read()).source({ seed: 'peer', position: 0 });
  const seen: number[] = [];
  for (let times = 0; times < 2; times++) {
    await source.fill(batch);
    seen.push(...Array.from(batch.x.data, Number));
  }
  assert.ok(!seen.includes(7) && !seen.includes(8) && new Set(seen).size >= 178);
  assert.deepEqual(
    told.map(({ count }) => count),
    told.map((_, index) => index + 1),
  );
  assert.match(told[0]?.first ?? '', /row [78] is bad/);
  const { position } = source;
  await source.fill(batch);
  const next = Array.from(batch.x.data, Number);
  await (await read()).source({ seed: 'peer', position }).fill(batch);
  assert.deepEqual(Array.from(batch.x.data, Number), next);
});

test('readRowData measures the same rows without the bad ones, unless there are many', async () => {
  const evaluate = async (bad: readonly number[]) => {
    const skipped: SkippedSamples[] = [];
    const data = await readRowData({ paths: [], splitSeed: 's', batch: 1, open: () => [damaged(200, bad)] });
    const request = { data: ['rows'], part: 'all', batch: 64, bytesMax: undefined } as const;
    const batches = await Array.fromAsync(
      await data.batches({ ...request, onSkipped: (all) => skipped.push(all) }),
    );
    return { rows: batches.flatMap(({ inputs }) => Array.from(inputs.x?.data ?? [], Number)), skipped };
  };
  const { rows, skipped } = await evaluate([3, 199]);
  assert.deepEqual(
    rows,
    Array.from({ length: 200 }, (_, row) => row).filter((row) => row !== 3 && row !== 199),
  );
  assert.deepEqual(skipped.at(-1), { count: 2, first: 'row 3 is bad' });
  await assert.rejects(evaluate([3, 4, 5]), {
    code: 'bad-samples',
    message: /More than 1% of the 200 .*row 3 is bad\. /,
  });
});
