import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { ValueInfo } from '@murmuration/graph';
import sharp from 'sharp';
import { bytesOf, npyFile } from '../../../../../test/npy-files.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { createInput } from '../../../src/batches/inputs.ts';
import type { SampleFiles } from '../../../src/batches/reader.ts';
import { arrayReader } from '../../../src/batches/rows/array-samples.ts';
import { countRows } from '../../../src/batches/rows/count-rows.ts';
import type { RunData, SkippedSamples } from '../../../src/batches/samples.ts';
import type { UnitData } from '../../../src/batches/unit-samples.ts';
import { withoutText } from '../../setting.ts';

const inputs: readonly ValueInfo[] = [
  { name: 'x', type: 'float32', shape: ['n', 2] },
  { name: 'y', type: 'int64', shape: ['n'] },
];

/** x of a row is [value, −value], y is 1. */
function writeRows(folder: string, values: readonly number[]): string {
  const x = Float32Array.from(values.flatMap((value) => [value, -value]));
  writeFileSync(join(folder, 'x.npy'), npyFile('<f4', [values.length, 2], bytesOf(x)));
  const y = new BigInt64Array(values.length).fill(1n);
  writeFileSync(join(folder, 'y.npy'), npyFile('<i8', [values.length], bytesOf(y)));
  return folder;
}

async function readUnits(
  t: TestContext,
  folder: string,
  more: Partial<SampleFiles> = {},
): Promise<RunData & { readonly units: () => UnitData }> {
  const data = await arrayReader.read({
    ...withoutText,
    paths: [folder],
    splitSeed: 's',
    batch: 2,
    inputs,
    rules: new Map(),
    directory: temporaryFolder(t),
    unit: 'row',
    ...more,
  });
  assert.ok(data.units);
  return data as RunData & { readonly units: () => UnitData };
}

/** A random row of each unit, by its mark. */
async function valuesByMark(units: UnitData, random: () => number): Promise<ReadonlyMap<bigint, number>> {
  const found = new Map<bigint, number>();
  for (let unit = 0; unit < units.count; unit++) {
    const given = { x: createInput('float32', [2, 2]), y: createInput('int64', [2]) };
    await units.fill(unit, given, 1, random);
    const [first, second, value = 0, negative] = given.x.data as Float32Array;
    assert.deepEqual([first, second, negative, ...(given.y.data as BigInt64Array)], [0, 0, -value, 0n, 1n]);
    found.set(units.marks[unit] as bigint, value);
  }
  return found;
}

const heldOutOf = async (data: RunData): Promise<number[]> => {
  const request = { data: undefined, part: 'held-out', batch: 4, bytesMax: undefined } as const;
  return Array.fromAsync(await data.batches(request), ({ inputs: { x } }) =>
    Array.from(x?.data ?? [], Number).filter((_, index) => index % 2 === 0),
  ).then((batches) => batches.flat());
};

const numbers = Array.from({ length: 200 }, (_, index) => index);

test('each row is a unit on one side, whatever others there are and in which order', async (t) => {
  const data = await readUnits(t, writeRows(temporaryFolder(t), numbers));
  const values = await valuesByMark(data.units(), () => 0);
  const heldOut = await heldOutOf(data);
  assert.ok(heldOut.length > 5 && heldOut.length < 40, `${heldOut.length}`);
  assert.deepEqual(
    [...values.values(), ...heldOut].toSorted((left, right) => left - right),
    numbers,
  );
  const marks = [...values.keys()];
  assert.deepEqual(
    marks,
    marks.toSorted((left, right) => (left < right ? -1 : 1)),
  );
  const others = await readUnits(t, writeRows(temporaryFolder(t), numbers.slice(20).toReversed()));
  const kept = new Map([...values].filter(([, value]) => value >= 20));
  assert.deepEqual(await valuesByMark(others.units(), () => 0), kept);
});

test('equal rows are as many units on one side, and one more changes none of them', async (t) => {
  const values = numbers.map((value) => value % 40);
  const [some, more] = [values, [...values, ...numbers.slice(0, 40)]];
  const before = await valuesByMark(
    (await readUnits(t, writeRows(temporaryFolder(t), some))).units(),
    () => 0,
  );
  const counts = Map.groupBy(before.values(), (value) => value);
  assert.ok(counts.size > 30 && [...counts.values()].every(({ length }) => length === 5));
  const after = await valuesByMark(
    (await readUnits(t, writeRows(temporaryFolder(t), more))).units(),
    () => 0,
  );
  assert.equal(after.size, (before.size / 5) * 6);
  for (const [mark, value] of before) assert.equal(after.get(mark), value);
});

test('marks of rows stay in the folder as long as the files are the same', async (t) => {
  const [folder, directory] = [temporaryFolder(t), temporaryFolder(t)];
  writeRows(folder, numbers);
  const read = async () => [...(await readUnits(t, folder, { directory })).units().marks];
  const marks = await read();
  const path = join(directory, 'row-marks');
  const kept = readFileSync(path);
  const begin = kept.indexOf('\n') + 1;
  writeFileSync(path, kept.fill(0, begin, begin + 8 * 100));
  assert.notDeepEqual(await read(), marks);
  writeRows(folder, numbers.toReversed());
  assert.deepEqual(await read(), marks);
});

test('an array beside the others says whose each row is, in numbers or in text', async (t) => {
  const folder = writeRows(temporaryFolder(t), numbers);
  const letters = Uint32Array.from(
    numbers.flatMap((value) =>
      `${value % 50}`
        .padEnd(4, '\0')
        .split('')
        .map((letter) => letter.charCodeAt(0)),
    ),
  );
  const forms = {
    '<i8': BigInt64Array.from(numbers, (value) => BigInt(value % 50)),
    '<U4': new Int32Array(letters.buffer),
  };
  const byRow = (await readUnits(t, folder)).units();
  assert.equal(byRow.contents, byRow.marks);
  const found: bigint[][] = [];
  for (const [type, values] of Object.entries(forms)) {
    writeFileSync(join(folder, 'patient.npy'), npyFile(type, [numbers.length], bytesOf(values)));
    const data = await readUnits(t, folder, { unit: 'patient' });
    const units = data.units();
    found.push([...units.marks]);
    assert.deepEqual(
      [units.contents.length, ...units.contents],
      [4 * units.count, ...units.contents.toSorted()],
    );
    const known = new Set(byRow.marks);
    const common = units.contents.filter((mark) => known.has(mark)).length;
    assert.ok(common > 0.7 * units.contents.length, `${common}`);
    assert.ok(units.count > 35 && units.count < 50, `${units.count}`);
    const [first, last] = [await valuesByMark(units, () => 0), await valuesByMark(units, () => 0.99)];
    for (const [mark, value] of first) assert.equal(last.get(mark), value + 150);
    const heldOut = await heldOutOf(data);
    assert.equal(heldOut.length, 4 * (50 - units.count));
    const trained = new Set([...first.values()].map((value) => value % 50));
    assert.ok(heldOut.every((value) => !trained.has(value % 50)));
  }
  assert.deepEqual(found[0], found[1]);
  await assert.rejects(readUnits(t, folder, { unit: 'person' }), {
    code: 'bad-privacy',
    message: /by privacy unit: .*person\.npy does not exist/,
  });
  writeFileSync(join(folder, 'patient.npy'), npyFile('<i8', [3], bytesOf(new BigInt64Array(3))));
  await assert.rejects(readUnits(t, folder, { unit: 'patient' }), /has 3 rows, but the data have 200/);
});

test('an array called row groups the rows for unit=row, and all rows are counted', async (t) => {
  const folder = writeRows(temporaryFolder(t), numbers);
  const counted = async () => {
    const { unit, records, units, largest } = (await readUnits(t, folder)).samples?.unitCount ?? {};
    assert.deepEqual(countRows(folder, 'row')?.unitCount, (await readUnits(t, folder)).samples?.unitCount);
    return [unit, records, units, largest];
  };
  assert.deepEqual(await counted(), ['row', 200, 200, 1]);
  const owners = Float64Array.from(numbers, (value) => (value < 20 ? Number.NaN : value % 50));
  writeFileSync(join(folder, 'Row.npy'), npyFile('<f8', [200], new Uint8Array(owners.buffer)));
  assert.deepEqual(await counted(), ['row', 200, 70, 4]);
  writeFileSync(join(folder, 'Row.npy'), npyFile('<i8', [200, 2], bytesOf(new BigInt64Array(400))));
  assert.deepEqual(await counted(), ['row', 200, 200, 1]);
});

test('rows that are nobody’s, or that no step could use, are left out alone', async (t) => {
  const folder = writeRows(temporaryFolder(t), [...numbers.slice(0, 100), ...Array(100).fill(Number.NaN)]);
  const finite = {
    expected: 'finite values',
    firstWrong: (values: ArrayLike<number | bigint>, start: number, end: number) => {
      for (let at = start; at < end; at++) if (!Number.isFinite(Number(values[at]))) return at;
      return -1;
    },
  };
  const owners = Float64Array.from(numbers, (value) => (value < 20 ? Number.NaN : value % 40));
  writeFileSync(join(folder, 'who.npy'), npyFile('<f8', [200], new Uint8Array(owners.buffer)));
  const skipped: SkippedSamples[] = [];
  const data = await readUnits(t, folder, {
    unit: 'who',
    rules: new Map([['x', finite]]),
    onSkipped: (told) => skipped.push(told),
  });
  const values = await valuesByMark(data.units(), () => 0);
  assert.ok(values.size > 30 && [...values.values()].every((value) => value >= 20 && value < 100));
  assert.deepEqual(
    skipped.map(({ count }) => count),
    [100, 120],
  );
  assert.match(skipped[1]?.first ?? '', /row 0 has no value in the field "who"/);
});

/** 60 pictures of one grey value each, of 20 patients. */
async function writePictures(folder: string): Promise<string> {
  mkdirSync(join(folder, 'png'));
  const lines = ['file,label,Patient'];
  for (let grey = 0; grey < 60; grey++) {
    const picture = sharp({
      create: { width: 3, height: 2, channels: 3, background: { r: grey, g: grey, b: grey } },
    });
    writeFileSync(join(folder, 'png', `scan${grey}.png`), await picture.png().toBuffer());
    lines.push(`scan${grey}.png,${grey % 2},P${grey % 20}`);
  }
  writeFileSync(join(folder, 'labels.csv'), `${lines.join('\n')}\n`);
  return folder;
}

test('pictures are units by themselves, or by a column of their table', async (t) => {
  const folder = await writePictures(temporaryFolder(t));
  const wanted = {
    inputs: [
      { name: 'image', type: 'uint8', shape: ['n', 2, 3, 3] },
      { name: 'targets', type: 'int64', shape: ['n'] },
    ],
    rules: new Map([['targets', { expected: 'classes', classes: 2, firstWrong: () => -1 }]]),
  } satisfies Partial<SampleFiles>;
  const greys = async (unit: string): Promise<ReadonlyMap<bigint, number>> => {
    const data = await readUnits(t, folder, { ...wanted, unit });
    assert.deepEqual(data.samples?.unitCount, countRows(folder, unit)?.unitCount);
    assert.equal(data.samples?.unitCount?.units, unit === 'row' ? 60 : 20);
    const units = data.units();
    const found = new Map<bigint, number>();
    for (const [index, mark] of units.marks.entries()) {
      const given = { image: createInput('uint8', [1, 2, 3, 3]), targets: createInput('int64', [1]) };
      try {
        await units.fill(index, given, 0, () => 0.5);
      } catch (error) {
        assert.match((error as Error).message, /has no readable row/);
        continue;
      }
      const grey = Number(given.image.data[0]);
      assert.equal(given.targets.data[0], BigInt(grey % 2));
      found.set(mark, grey);
    }
    return found;
  };
  const patients = await greys('patient');
  assert.ok(patients.size > 12 && patients.size < 20, `${patients.size}`);
  assert.equal(new Set([...patients.values()].map((grey) => grey % 20)).size, patients.size);
  const rows = await greys('row');
  assert.ok(rows.size > 45 && rows.size < 60, `${rows.size}`);
  rmSync(join(folder, 'png', 'scan7.png'));
  writeFileSync(join(folder, 'png', 'moved.png'), 'no picture');
  const others = await greys('row');
  assert.equal(others.size, [...rows.values()].filter((grey) => grey !== 7).length);
  for (const [mark, grey] of others) assert.equal(rows.get(mark), grey);
  await assert.rejects(greys('person'), {
    code: 'bad-privacy',
    message: /need a table of the images with the column "person", but the table has file, label, Patient/,
  });
});
