import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { ClassMap } from '@murmuration/base';
import { writeFiles } from '../../../../../test/image-files.ts';
import { bytesOf, npyFile } from '../../../../../test/npy-files.ts';
import { temporaryFolder } from '../../../../../test/temporary-folder.ts';
import { arrayReader } from '../../../src/batches/rows/array-samples.ts';
import type { RunData } from '../../../src/batches/samples.ts';
import { withoutText } from '../../setting.ts';

type Files = Parameters<typeof writeFiles>[1];

interface Site {
  readonly classes?: string[];
  readonly classMap?: ClassMap;
  readonly ignored?: number;
}

async function read(t: TestContext, files: Files, site: Site = {}): Promise<RunData> {
  const { classes = ['malignant', 'benign', 'unclear'], ...more } = site;
  const data = await arrayReader.read(
    {
      ...withoutText,
      paths: [await writeFiles(temporaryFolder(t), files)],
      splitSeed: 's',
      batch: 1,
      inputs: [
        { name: 'x', type: 'uint8', shape: ['n', 1, 1, 1] },
        { name: 'targets', type: 'int64', shape: ['n'] },
      ],
      rules: new Map([['targets', { expected: 'classes', classes: classes.length, firstWrong: () => -1 }]]),
      ...more,
    },
    { kind: 'arrays', classes },
  );
  t.after(() => data.close?.());
  return data;
}

/** The target of each sample, in the order of their pixel values. */
async function targetsOf(t: TestContext, files: Files, site?: Site): Promise<readonly number[]> {
  const data = await read(t, files, site);
  const targets: number[] = [];
  for await (const { inputs } of await data.batches({
    data: undefined,
    part: 'all',
    batch: 1,
    bytesMax: undefined,
  }))
    targets[Number(inputs.x?.data[0])] = Number(inputs.targets?.data[0]);
  return targets;
}

/** The layouts of a dataset in which sample i has the pixel value i. */
const folders = (...labels: (string | number)[]): Files =>
  Object.fromEntries(labels.map((label, i) => [`${label}/${i}.png`, i]));
const table = (...labels: (string | number)[]): Files => ({
  ...Object.fromEntries(labels.map((_, i) => [`scan${i}.png`, i])),
  'labels.csv': `file,label\n${labels.map((label, i) => `scan${i}.png,${label}\n`).join('')}`,
});
const idx = (...labels: number[]): Files => ({
  'images-idx3-ubyte': Uint8Array.of(
    0,
    0,
    8,
    3,
    0,
    0,
    0,
    labels.length,
    0,
    0,
    0,
    1,
    0,
    0,
    0,
    1,
    ...labels.keys(),
  ),
  'labels-idx1-ubyte': Uint8Array.of(0, 0, 8, 1, 0, 0, 0, labels.length, ...labels),
});
const arrays = (...labels: number[]): Files => ({
  'x.npy': npyFile('|u1', [labels.length, 1, 1, 1], Uint8Array.from(labels.keys())),
  'targets.npy': npyFile('<i8', [labels.length], bytesOf(BigInt64Array.from(labels, BigInt))),
});

for (const layout of [folders, table]) {
  test(`labels of ${layout.name} match by name, though the site lacks a class`, async (t) => {
    assert.deepEqual(await targetsOf(t, layout('Benign', 'malignant')), [1, 0]);
    const reordered = { ...layout('benign', 'unclear'), 'classes.txt': 'unclear\nbenign\n' };
    assert.deepEqual(await targetsOf(t, reordered), [1, 2]);
  });

  test(`other labels of ${layout.name} are refused unless they are mapped`, async (t) => {
    const files = layout('normal', 'cancer', 'carcinoma');
    await assert.rejects(read(t, files, { classMap: { normal: 'benign' } }), {
      code: 'bad-data-path',
      message:
        /no class "cancer", "carcinoma"\. Its classes are "malignant", "benign", "unclear".*--map-class/,
    });
    const classMap = { Normal: 'benign', cancer: 'malignant', carcinoma: 'MALIGNANT' };
    assert.deepEqual(await targetsOf(t, files, { classMap }), [1, 0, 0]);
    const { samples } = await read(t, files, { classMap });
    assert.deepEqual(samples?.classes?.at(-1), { name: 'normal', number: 1, count: 1, mappedTo: 'benign' });
  });

  test(`integers in ${layout.name} are never guessed to be indices`, async (t) => {
    await assert.rejects(read(t, layout(0, 1)), /no class "0", "1"/);
    const classMap = { 0: 'benign', 1: 'malignant' };
    assert.deepEqual(await targetsOf(t, layout('0.0', '01'), { classMap }), [1, 0]);
  });
}

for (const layout of [idx, arrays])
  test(`integers in ${layout.name} are indices`, async (t) => {
    assert.deepEqual(await targetsOf(t, layout(2, 0, 1)), [2, 0, 1]);
    await assert.rejects(read(t, layout(1, 2, 3)), /--map-class LABEL=CLASS/);
    const classMap = { 0: 'benign', 1: 'malignant' };
    assert.deepEqual(await targetsOf(t, layout(0, 1), { classMap }), [1, 0]);
  });

for (const layout of [folders, table, idx, arrays]) {
  test(`integers in ${layout.name} are names if the run's names are numbers`, async (t) => {
    const classes = ['1', '2', 'other'];
    assert.deepEqual(await targetsOf(t, layout(2, 1), { classes }), [1, 0]);
    await assert.rejects(read(t, layout(0, 1), { classes }), /--map-class/);
  });

  test(`classes.txt names the integers in ${layout.name}`, async (t) => {
    const files = { ...layout(0, 1), 'classes.txt': '\ufeffbenign\r\ncancer\r\n' };
    await assert.rejects(read(t, files), /--map-class/);
    assert.deepEqual(await targetsOf(t, files, { classMap: { cancer: 'malignant' } }), [1, 0]);
    await assert.rejects(read(t, { ...layout(0, 1), 'classes.txt': 'benign\n' }), /--map-class/);
  });
}

test('the ignore index stays in arrays', async (t) => {
  assert.deepEqual(await targetsOf(t, arrays(-100, 1), { ignored: -100 }), [-100, 1]);
});
