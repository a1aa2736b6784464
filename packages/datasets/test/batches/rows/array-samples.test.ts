import assert from 'node:assert/strict';
import { readFileSync, statSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ValueInfo } from '@murmuration/graph';
import { bytesOf, npyFile } from '../../../../../test/npy-files.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { createInput, type InputArray, type Inputs, sizeInputs } from '../../../src/batches/inputs.ts';
import type { SampleFiles } from '../../../src/batches/reader.ts';
import { arrayFileName, openArrays } from '../../../src/batches/rows/array-files.ts';
import { arrayReader } from '../../../src/batches/rows/array-samples.ts';
import type { RunData, SkippedSamples } from '../../../src/batches/samples.ts';
import type { ValueRules } from '../../../src/batches/value-rules.ts';
import { withoutText } from '../../setting.ts';

const inputs: readonly ValueInfo[] = [
  { name: 'x', type: 'float32', shape: ['n', 2] },
  { name: 'y', type: 'int64', shape: ['n'] },
];
const rows = 20;

/** x of row r is [r, −r], y is r. */
function writeRows(folder: string): string {
  const x = Float32Array.from({ length: 2 * rows }, (_, i) => (i % 2 === 0 ? i / 2 : -(i - 1) / 2));
  writeFileSync(join(folder, 'x.npy'), npyFile('<f4', [rows, 2], bytesOf(x)));
  const y = BigInt64Array.from({ length: rows }, (_, row) => BigInt(row));
  writeFileSync(join(folder, 'y.npy'), npyFile('<i8', [rows], bytesOf(y)));
  return folder;
}
const buffers = (batch: number): Inputs => ({
  x: createInput('float32', [batch, 2]),
  y: createInput('int64', [batch]),
});
const rowsIn = ({ x, y }: Inputs): number[] =>
  Array.from(y?.data as BigInt64Array, (value, index) => {
    const row = Number(value);
    assert.deepEqual([x?.data[2 * index], x?.data[2 * index + 1]], [row, -row]);
    return row;
  });

const readRows = (
  from: Pick<SampleFiles, 'paths' | 'splitSeed' | 'batch' | 'inputs'>,
  rules: ValueRules = new Map(),
): Promise<RunData> => arrayReader.read({ ...from, rules, ...withoutText });

const wrongFrom =
  (holds: (value: number) => boolean) =>
  (values: InputArray, start: number, end: number): number => {
    const wrong = Array.from(values.subarray(start, end), Number).findIndex((value) => !holds(value));
    return wrong < 0 ? wrong : start + wrong;
  };

test('arrayReader feeds rows of all arrays together, held-out ones never, and resumes', async (t) => {
  const data = await readRows({ paths: [writeRows(temporaryFolder(t))], splitSeed: 's', batch: 3, inputs });
  assert.deepEqual(data.sampleShapes, { x: [2], y: [] });
  const heldOut: number[] = [];
  const request = { data: undefined, part: 'held-out', batch: 4, bytesMax: undefined } as const;
  for await (const { inputs: values, bytes, weight } of await data.batches(request)) {
    heldOut.push(...rowsIn(values));
    assert.equal(bytes, weight * 16);
  }
  assert.equal(heldOut.length, 2);
  const source = data.source({ seed: 'peer', position: 0 });
  const target = buffers(3);
  const seen: number[] = [];
  for (let times = 0; times < 6; times++) {
    await source.fill(target);
    seen.push(...rowsIn(target));
  }
  const all = [...seen, ...heldOut].toSorted((left, right) => left - right);
  assert.deepEqual(
    all,
    Array.from({ length: rows }, (_, row) => row),
  );
  assert.equal(source.position, 18);
  const resumed = data.source({ seed: 'peer', position: 12 });
  await resumed.fill(target);
  assert.deepEqual(rowsIn(target), seen.slice(12, 15));
});

test('arrayReader gives all rows in order, in batches of which the last is smaller, or some from everywhere', async (t) => {
  const paths = [writeRows(temporaryFolder(t))];
  const data = await readRows({ paths: [], splitSeed: 's', batch: 3, inputs });
  const read = async (bytesMax?: number): Promise<number[][]> =>
    Array.fromAsync(await data.batches({ data: paths, part: 'all', batch: 8, bytesMax }), (each) =>
      rowsIn(each.inputs),
    );
  const all = await read();
  assert.deepEqual(
    all.map(({ length }) => length),
    [8, 8, 4],
  );
  assert.deepEqual(
    all.flat(),
    Array.from({ length: rows }, (_, row) => row),
  );
  assert.deepEqual(await read(9 * 16), [[0, 2, 4, 6, 8, 11, 13, 15], [17]]);
  assert.throws(() => data.source({ seed: 's', position: 0 }), { code: 'no-data' });
});

test('openArrays converts bytes and narrow integers to the type of the input', (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'x.npy'), npyFile('|u1', [2, 2], Uint8Array.of(1, 2, 3, 255)));
  writeFileSync(join(folder, 'y.npy'), npyFile('<i4', [2], bytesOf(Int32Array.of(-5, 7))));
  const target = buffers(1);
  for (const { input, read } of openArrays(folder, inputs))
    read(1, (target[input] as Inputs[string]).data, 0);
  assert.deepEqual([target.x?.data, target.y?.data], [Float32Array.of(3, 255), BigInt64Array.of(7n)]);
});

test('openArrays rounds float64 to float32 as NumPy does', (t) => {
  const folder = temporaryFolder(t);
  const values = Float64Array.of(0.1, -1e-40, 16_777_217, 1 / 3);
  writeFileSync(join(folder, 'x.npy'), npyFile('<f8', [2, 2], new Uint8Array(values.buffer)));
  const read = new Float32Array(2);
  const [file] = openArrays(folder, inputs.slice(0, 1));
  file?.read(1, read, 0);
  assert.deepEqual(read, Float32Array.of(Math.fround(16_777_217), Math.fround(1 / 3)));
});

/** x is between −10 and 10; y always small enough. */
const rules: ValueRules = new Map([
  ['x', { expected: 'small ones', firstWrong: wrongFrom((value) => Math.abs(value) < 10) }],
  ['y', { expected: 'small ones', firstWrong: wrongFrom((value) => value < 100) }],
]);

test('arrayReader names file, input and row of a wrong value before the first step', async (t) => {
  const folder = writeRows(temporaryFolder(t));
  const read = () => readRows({ paths: [folder], splitSeed: 's', batch: 3, inputs }, rules);
  await assert.rejects(read, {
    code: 'bad-samples',
    message: /More than 1% of the 20 rows .*x\.npy: input x, row 10: expected small ones, got 10\. /,
  });
});

test('arrayReader finds the few rows that it leaves out before the first step, and many of them', async (t) => {
  const folder = temporaryFolder(t);
  const write = (...bad: readonly number[]): void => {
    const x = new Float32Array(2 * 300);
    for (const row of bad) x[2 * row + 1] = Number.NaN;
    writeFileSync(join(folder, 'x.npy'), npyFile('<f4', [300, 2], bytesOf(x)));
  };
  const finite: ValueRules = new Map([
    ['x', { expected: 'finite values', firstWrong: wrongFrom(Number.isFinite) }],
  ]);
  const told: unknown[] = [];
  const read = (badRowsMax?: number) =>
    arrayReader.read({
      ...{ paths: [folder], splitSeed: 's', batch: 3, inputs: inputs.slice(0, 1), rules: finite },
      ...{ badRowsMax, onSkipped: (skipped) => told.push(skipped) },
      ...withoutText,
    });
  write(299, 17, 18);
  await read();
  const first = `${join(folder, 'x.npy')}: input x, row 17: expected finite values, got NaN`;
  assert.deepEqual(told, [{ count: 3, first }]);
  write(299, 17, 18, 19);
  await assert.rejects(read(), {
    code: 'bad-samples',
    message: /More than 1% of the 300 rows .*row 17: .*, got NaN\. /,
  });
  await read(0.02);
  assert.deepEqual(told.at(-1), { count: 4, first });
});

test('arrayReader checks evaluated rows as they are read', async (t) => {
  const folder = writeRows(temporaryFolder(t));
  const data = await readRows({ paths: [], splitSeed: 's', batch: 3, inputs }, rules);
  const batches = await data.batches({ data: [folder], part: 'all', batch: 8, bytesMax: undefined });
  const seen: number[] = [];
  await assert.rejects(
    async () => {
      for await (const batch of batches) seen.push(...rowsIn(batch.inputs));
    },
    { code: 'bad-samples', message: /row 10/ },
  );
  assert.equal(seen.length, 8);
});

test('arrayReader goes on without rows that a file loses after it was opened, and ends when none is left', async (t) => {
  const folder = writeRows(temporaryFolder(t));
  const told: SkippedSamples[] = [];
  const data = await arrayReader.read({
    ...{ paths: [folder], splitSeed: 's', batch: 3, inputs, rules: new Map(), ...withoutText },
    onSkipped: (skipped) => told.push(skipped),
  });
  const source = data.source({ seed: 'peer', position: 0 });
  const path = join(folder, 'x.npy');
  const { size } = statSync(path);
  truncateSync(path, size - 8 * 12);
  const target = buffers(3);
  const seen = new Set<number>();
  for (let times = 0; times < 12; times++) {
    await source.fill(target);
    for (const row of rowsIn(target)) seen.add(row);
  }
  assert.ok(seen.size > 4 && Math.max(...seen) < 8, `${[...seen]}`);
  assert.equal(told.at(-1)?.count, 18 - seen.size);
  assert.match(told[0]?.first ?? '', /x\.npy: only 0 of 8 bytes could be read from row \d+/);
  truncateSync(path, size - 8 * rows);
  await assert.rejects(async () => source.fill(target), {
    code: 'bad-samples',
    message: /none of the 20 rows is usable \(.*x\.npy: only \d+ of 8 bytes/,
  });
});

test('openArrays makes truth values of bytes', (t) => {
  const folder = temporaryFolder(t);
  const declared: readonly ValueInfo[] = ['a', 'b'].map((name) => ({ name, type: 'bool' }));
  writeFileSync(join(folder, 'a.npy'), npyFile('|u1', [1, 4], Uint8Array.of(0, 1, 2, 255)));
  writeFileSync(join(folder, 'b.npy'), npyFile('|b1', [1, 4], Uint8Array.of(0, 1, 0, 255)));
  const read = openArrays(folder, declared).map((file) => {
    const values = new Uint8Array(4);
    file.read(0, values, 0);
    return [...values];
  });
  assert.deepEqual(read, [
    [0, 1, 1, 1],
    [0, 1, 0, 1],
  ]);
});

test('openArrays refuses folders that are not those of the inputs', (t) => {
  const folder = temporaryFolder(t);
  const refuses = (expected: RegExp, code = 'bad-data-path', wanted = inputs): void => {
    assert.throws(() => openArrays(folder, wanted), { code, message: expected });
  };
  assert.throws(() => openArrays(join(folder, 'missing'), inputs), { code: 'bad-data-path' });
  refuses(/x\.npy: the file does not exist/);
  writeRows(folder);
  const x = readFileSync(join(folder, 'x.npy'));
  const write = (bytes: Uint8Array): void => writeFileSync(join(folder, 'x.npy'), bytes);
  write(x.subarray(0, x.length - 1));
  refuses(/has 287 bytes, but float32 \[20,2\] needs 288/);
  write(Buffer.concat([x, Buffer.of(0)]));
  refuses(/has 289 bytes/);
  write(Buffer.from('not an array'));
  refuses(/magic/);
  write(npyFile('<f4', [1, 2], bytesOf(Float32Array.of(1, 2))));
  refuses(/x has 1 rows, y has 20/);
  write(npyFile('<f4', [20, 0], new Uint8Array()));
  refuses(/the array is empty \(shape \[20,0\]\)/);
  write(npyFile('<f4', [0, 2 ** 40], new Uint8Array()));
  refuses(/the array is empty/);
  write(x);
  writeFileSync(join(folder, 'y.npy'), npyFile('<f4', [1], bytesOf(Float32Array.of(1))));
  refuses(
    /is float32, but the model input is int64\. The input accepts int64, int32, uint8\. .*\.astype\(np\.int64\)/,
  );
  writeFileSync(join(folder, 'y.npy'), npyFile('<u2', [20], new Uint8Array(40)));
  refuses(/got "<u2"\. The input accepts int64, int32, uint8\. .*\.astype\(np\.int64\)/);
  refuses(/no data inputs/, 'bad-graph', []);
  refuses(/float64/, 'bad-graph', [{ name: 'x', type: 'float64' }]);
  const twins = ['a/b', 'a:b'].map((name): ValueInfo => ({ name, type: 'float32' }));
  refuses(/two model inputs map to the file a_b\.npy/, 'bad-graph', twins);
});

test('arrayFileName never names a path', () => {
  for (const input of ['../../etc/passwd', '/x', 'a\\b', 'c:d', '..', 'x\0y'])
    assert.doesNotMatch(arrayFileName(input), /[/\\:\0]/);
});

test('arrayReader refuses several folders and too few rows', async (t) => {
  const folder = writeRows(temporaryFolder(t));
  const read = (...paths: string[]) => readRows({ paths, splitSeed: 's', batch: 3, inputs });
  await assert.rejects(read(folder, folder), { code: 'bad-data-path' });
  writeFileSync(join(folder, 'x.npy'), npyFile('<f4', [1, 2], bytesOf(Float32Array.of(1, 2))));
  writeFileSync(join(folder, 'y.npy'), npyFile('<i8', [1], bytesOf(BigInt64Array.of(1n))));
  await assert.rejects(read(folder), { code: 'too-little-data' });
});

test('sizeInputs gives every symbol one size, and refuses shapes that differ', () => {
  const declared: readonly ValueInfo[] = [
    { name: 'a', type: 'float32', shape: ['n', 'side', 'side', 3] },
    { name: 'b', type: 'int64', shape: ['n', '?'] },
    { name: 'c', type: 'int64' },
  ];
  const samples = { a: [5, 5, 3], b: [7], c: [1, 2], unused: [9] };
  assert.deepEqual(sizeInputs(declared, 4, samples), {
    shapes: { a: [4, 5, 5, 3], b: [4, 7], c: [4, 1, 2] },
    sizes: { n: 4, side: 5 },
  });
  for (const changes of [{ a: [5, 6, 3] }, { a: [5, 5, 4] }, { a: [5, 5] }, { b: undefined }])
    assert.throws(() => sizeInputs(declared, 4, { ...samples, ...changes } as typeof samples), {
      code: 'bad-samples',
    });
});

test('createInput refuses sizes that no memory holds', () => {
  for (const shape of [[65_536, 65_536], [2 ** 40], [Number.NaN]])
    assert.throws(() => createInput('int64', shape), { code: 'bad-samples' });
});

test('arrayReader takes no rows from a file that other rows overwrite after it was opened', async (t) => {
  const folder = writeRows(temporaryFolder(t));
  const path = join(folder, 'x.npy');
  utimesSync(path, 5, 5);
  const files = { paths: [folder], splitSeed: 's', batch: 3, inputs, rules: new Map(), ...withoutText };
  const source = (await arrayReader.read(files)).source({ seed: 'peer', position: 0 });
  writeRows(folder);
  await source.fill(buffers(3));
  writeFileSync(path, npyFile('<f4', [rows, 2], bytesOf(new Float32Array(2 * rows))));
  await assert.rejects(async () => source.fill(buffers(3)), { code: 'bad-samples', message: /overwritten/ });
});
