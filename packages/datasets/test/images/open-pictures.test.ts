import assert from 'node:assert/strict';
import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { openPictures } from '../../src/images/open-pictures.ts';
import type { Pictures, PicturesInit } from '../../src/images/pictures.ts';

const frame = { height: 4, width: 4, channels: 1 } as const;

async function open(path: string, classes?: number, change: Partial<PicturesInit> = {}): Promise<Pictures> {
  const pictures = await openPictures({ path, frame, classes, ...change });
  assert.ok(pictures, `found no pictures in ${path}`);
  return pictures;
}

/** The class of each picture, by the grey value that it is known by. */
async function classesIn(pictures: Pictures): Promise<Record<number, number>> {
  const classes: Record<number, number> = {};
  for (let index = 0; index < pictures.count; index++)
    classes[(await pictures.read(index))[0] as number] = pictures.classOf(index);
  return classes;
}

test('openPictures takes the names of folders for classes, in sorted order if there are all', async (t) => {
  const files = {
    'dog/1.png': 10,
    'cat/1.png': 20,
    'cat/old/2.PNG': 30,
    'cat/Thumbs.db': 'x',
    'about.txt': 'x',
  };
  const folder = await writeFiles(temporaryFolder(t), files);
  const elsewhere = await writeFiles(temporaryFolder(t), { 'x.png': 40 });
  symlinkSync(join(elsewhere, 'x.png'), join(folder, 'dog', '3.png'));
  symlinkSync(join(folder, 'nowhere.png'), join(folder, 'cat', '4.png'));
  const pictures = await open(folder, 2);
  assert.equal(pictures.count, 4);
  assert.deepEqual(pictures.classes, [
    { name: 'cat', number: 0, count: 2 },
    { name: 'dog', number: 1, count: 2 },
  ]);
  assert.deepEqual(await classesIn(pictures), { 10: 1, 20: 0, 30: 0, 40: 1 });
  assert.deepEqual(await pictures.check(), []);
});

test('openPictures reads train alone where a folder has train, test and the like', async (t) => {
  const files = { 'train/cat/1.png': 10, 'train/dog/1.png': 20, 'test/cat/1.png': 30, 'val/dog/1.png': 40 };
  const folder = await writeFiles(temporaryFolder(t), files);
  assert.deepEqual(await classesIn(await open(folder, 2)), { 10: 0, 20: 1 });
  assert.deepEqual(await classesIn(await open(join(folder, 'test'), 1)), { 30: 0 });
  await writeFiles(folder, { 'bus/1.png': 50 });
  assert.deepEqual(await classesIn(await open(folder, 4)), { 10: 2, 20: 2, 30: 1, 40: 3, 50: 0 });
});

test('openPictures takes whole numbers for what they are, and names in the order of classes.txt', async (t) => {
  const folder = await writeFiles(temporaryFolder(t), { '10/a.png': 10, '2/a.png': 20 });
  assert.deepEqual(await classesIn(await open(folder, 11)), { 10: 10, 20: 2 });
  const beyond = await open(folder, 10);
  assert.match(
    (await beyond.check())[0]?.problem ?? '',
    /10.a\.png: class 10 is outside the range 0 to 9; if/,
  );
  writeFileSync(join(folder, 'classes.txt'), '\ufeff1\r\n2\r\n10\r\n\r\n');
  assert.deepEqual(await classesIn(await open(folder, 3)), { 10: 2, 20: 1 });
  await assert.rejects(open(folder, 4), {
    code: 'unknown-classes',
    message: /lists 3 classes, but the model has 4/,
  });
});

test('openPictures makes no numbers up where a peer may lack a class', async (t) => {
  const folder = await writeFiles(temporaryFolder(t), { 'dog/1.png': 10, 'cat/1.png': 20 });
  const message =
    /the model has 3 classes, but the images have 2: cat, dog\..* classes\.txt .* such as\ncat\ndog$/;
  await assert.rejects(open(folder, 3), { code: 'unknown-classes', message });
  await assert.rejects(open(folder), { code: 'unknown-classes', message: /an unknown number of classes/ });
  await writeFiles(folder, { 'classes.txt': 'dog\nfox\ncat' });
  assert.deepEqual(await classesIn(await open(folder, 3)), { 10: 0, 20: 2 });
  await writeFiles(folder, { 'cow/1.png': 30 });
  const [problem] = await (await open(folder, 3)).check();
  assert.match(problem?.problem ?? '', /cow.1\.png: class cow is not in classes\.txt/);
});

const listed = { 'images/1.png': 10, 'images/2.png': 20, 'images/sub/1.png': 30 };
const tables: Readonly<Record<string, string | Uint8Array>> = {
  'with names above the columns': 'file,label\nimages/1.png,cat\nimages/2.png,dog\nimages/sub/1.png,dog\n',
  'without them': 'images/1.png,cat\nimages/2.png,dog\nimages/sub/1.png,dog\n',
  'with the label first': 'class;path\ncat;images/1.png\ndog;images/2.png\ndog;images/sub/1.png\n',
  'by Windows':
    '"file"\t"label"\r\n".\\images\\1.png"\t"cat"\r\n"images\\2.PNG"\t"dog"\r\n"images\\sub\\1.png"\t"dog"\r\n',
  'with absolute paths': '/home/x/images/1.png,cat\nC:\\images\\2.png,dog\n/data/images/sub/1.png,dog\n',
  'with a row number': ',file,label\n0,images/1.png,cat\n1,images/2.png,dog\n2,images/sub/1.png,dog\n',
  'with other columns': 'file,size,class_name\nimages/1,4,cat\nimages/2,4,dog\nsub/1,4,dog\n',
  'for Excel': 'sep=;\nfile;label\nimages/1.png;cat\nimages/2.png;dog\nimages/sub/1.png;dog\n',
  'in UTF-16': Buffer.from(
    '\ufefffile\tlabel\nimages/1.png\tcat\nimages/2.png\tdog\nsub/1.png\tdog\n',
    'utf16le',
  ),
};
for (const [name, table] of Object.entries(tables))
  test(`openPictures reads a table ${name}`, async (t) => {
    const folder = await writeFiles(temporaryFolder(t), { ...listed, 'labels.csv': table });
    assert.deepEqual(await classesIn(await open(folder, 2)), { 10: 0, 20: 1, 30: 1 });
  });

test('openPictures takes numbers from a table, and says which rows have no label or no file', async (t) => {
  const table = 'id,label\n1,3.0\n2,\n7,1\n';
  const folder = await writeFiles(temporaryFolder(t), {
    '1.png': 10,
    '2.png': 20,
    '3.png': 30,
    'a.csv': table,
  });
  const pictures = await open(folder, 10);
  assert.equal(pictures.classOf(0), 3);
  assert.deepEqual(await pictures.check(), [
    { index: 1, problem: `${join(folder, '2.png')}: no label in a.csv` },
    { index: 2, problem: `${join(folder, '7')}: no such image` },
  ]);
});

test('openPictures says which table or column it cannot choose', async (t) => {
  const folder = await writeFiles(temporaryFolder(t), { '1.png': 10, '2.png': 20 });
  await assert.rejects(open(folder, 2), {
    code: 'no-labels',
    message: /2 images have no labels\. Use one folder per class/,
  });
  await writeFiles(folder, { 'a.csv': 'file,width,height\n1.png,4,4\n2.png,4,4\n' });
  await assert.rejects(open(folder, 2), {
    code: 'no-labels',
    message: /a\.csv: .* label column among file, width, height/,
  });
  await writeFiles(folder, { 'b.csv': '1.png,cat\n2.png,dog\n' });
  assert.equal((await open(folder, 2)).count, 2);
  await writeFiles(folder, { 'c.csv': '1.png,dog\n2.png,cat\n' });
  await assert.rejects(open(folder, 2), {
    code: 'no-labels',
    message: /b\.csv, .*c\.csv: only one of these files/,
  });
  assert.deepEqual(await classesIn(await open(join(folder, 'c.csv'), 2)), { 10: 1, 20: 0 });
  await writeFiles(folder, { 'train.csv': '1.png,dog\n' });
  assert.equal((await open(folder, 1)).count, 1);
});

/** An IDX file of bytes. */
function idx(sizes: readonly number[], values: Uint8Array): Uint8Array {
  const head = Buffer.alloc(4 + 4 * sizes.length);
  head.writeUInt32BE(0x0800 + sizes.length);
  for (const [axis, size] of sizes.entries()) head.writeUInt32BE(size, 4 + 4 * axis);
  return Buffer.concat([head, values]);
}

test('openPictures reads pairs of IDX files, plain and packed, the ones to train on first', async (t) => {
  const pair = (...values: readonly number[]): readonly [Uint8Array, Uint8Array] => [
    idx(
      [values.length, 4, 4],
      Uint8Array.from({ length: 16 * values.length }, (_, i) => values[i >> 4] as number),
    ),
    idx(
      [values.length],
      Uint8Array.from(values, (_, index) => 9 - index),
    ),
  ];
  const [images, labels] = pair(10, 20, 30);
  const [others, otherLabels] = pair(40);
  const folder = await writeFiles(temporaryFolder(t), {
    'train-images-idx3-ubyte.gz': gzipSync(images),
    'train-labels-idx1-ubyte': labels,
    't10k-images.idx3-ubyte': others,
    't10k-labels.idx1-ubyte': otherLabels,
  });
  assert.deepEqual(await classesIn(await open(folder, 10)), { 10: 9, 20: 8, 30: 7 });
  assert.deepEqual(await classesIn(await open(join(folder, 't10k-images.idx3-ubyte'), 10)), { 40: 9 });
  const larger = await open(folder, 10, { frame: { height: 8, width: 8, channels: 3 } });
  assert.deepEqual(new Set(await larger.read(1)), new Set([20]));
  const refuses = async (path: string, bytes: Uint8Array, message: RegExp): Promise<void> => {
    writeFileSync(join(folder, path), bytes);
    await assert.rejects(open(folder, 10), { code: 'no-pictures', message });
  };
  await refuses('train-labels-idx1-ubyte', otherLabels, /1 labels for 3 images/);
  await refuses('train-labels-idx1-ubyte', images, /not an IDX file of bytes with 1 dim/);
  await refuses('train-images-idx3-ubyte.gz', gzipSync(images).subarray(0, 30), /cannot decompress/);
  await refuses(
    'train-images-idx3-ubyte.gz',
    images.subarray(0, 30),
    /\[3,4,4\] needs 48 bytes, but the file has 14/,
  );
});

test('openPictures leaves broken pictures to who reads them, also those that change later', async (t) => {
  const files = { 'a/1.png': 10, 'a/2.png': 20, 'a/3.png': '', 'a/4.png': 'no picture', 'b/5.png': 30 };
  const folder = await writeFiles(temporaryFolder(t), files);
  const pictures = await open(folder, 2);
  const problems = await pictures.check();
  assert.deepEqual(
    problems.map(({ index }) => index),
    [2, 3],
  );
  assert.match(problems[1]?.problem ?? '', /4\.png: unreadable image: .*unsupported/i);
  pictures.expect(0);
  assert.equal((await pictures.read(0))[0], 10);
  rmSync(join(folder, 'a/1.png'));
  rmSync(join(folder, 'a/2.png'));
  assert.equal((await pictures.read(0))[0], 10);
  await assert.rejects(pictures.read(1), { code: 'unreadable-picture', message: /2\.png: no such image/ });
  await assert.rejects(pictures.read(3), { code: 'unreadable-picture' });
  assert.equal((await pictures.read(4))[0], 30);
});

test('openPictures says whose pictures are where a column of their table does', async (t) => {
  const table = 'file,label,patient,site\n1.png,0, P7 ,a\n2.png,1,P8,a\n3.png,0,,b\n';
  const folder = await writeFiles(temporaryFolder(t), {
    'labels.csv': table,
    '1.png': 10,
    '2.png': 20,
    '3.png': 30,
  });
  assert.deepEqual((await open(folder, 2, { unit: { field: 'Patient', isOptional: false } })).units, [
    'P7',
    'P8',
    '',
  ]);
  assert.deepEqual((await open(folder, 2, { unit: { field: 'Patient', isOptional: false } })).units, [
    'P7',
    'P8',
    '',
  ]);
  await assert.rejects(open(folder, 2, { unit: { field: 'person', isOptional: false } }), {
    code: 'no-units',
  });
  assert.equal((await open(folder, 2)).units, undefined);
  await assert.rejects(open(folder, 2, { unit: { field: 'person', isOptional: false } }), {
    code: 'no-units',
    message: `${folder}: privacy units need a table of the images with the column "person", but the table has file, label, patient, site.`,
  });
  const folders = await writeFiles(temporaryFolder(t), { 'cat/1.png': 10, 'dog/1.png': 20 });
  await assert.rejects(
    open(folders, 2, { unit: { field: 'patient', isOptional: false } }),
    /with the column "patient", but there is no table\.$/,
  );
});

test('openPictures tells pictures from each other wherever they lie', async (t) => {
  const folder = await writeFiles(temporaryFolder(t), { 'cat/1.png': 10, 'dog/1.png': 20, 'dog/2.png': 10 });
  const pictures = await open(folder, 2);
  const [first, second, third] = await Promise.all([0, 1, 2].map((index) => pictures.traceOf(index)));
  assert.deepEqual(first, third);
  assert.notDeepEqual(first, second);
});

test('openPictures finds nothing where there are no pictures', async (t) => {
  const folder = await writeFiles(temporaryFolder(t), { 'a/x.txt': 'x', 'b.csv': 'file,label\n' });
  assert.equal(await openPictures({ path: folder, frame, classes: 2 }), undefined);
  assert.equal(await openPictures({ path: join(folder, 'missing'), frame, classes: 2 }), undefined);
});
