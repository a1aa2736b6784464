import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { encodeTable } from '@murmuration/datasets';
import { join, planTraining, train } from '@murmuration/run';
import { collectEvents } from '../../packages/peer/test/tiny-run.ts';
import { schemaOf } from '../../packages/run/src/train/recipes/table-schema.ts';
import { dicomFile } from '../dicom-files.ts';
import { writeFiles } from '../image-files.ts';
import { enterFolder, peerOptions } from './local-peer.ts';

const bounded = { timeout: 240_000 };
const request = { ...peerOptions, data: ['a.csv'], label: 'grade' };
const classMap = { high: 'rare-1' };
const classes = ['high', 'low', 'medium'];

/** The grade `high` has 3 rows at the founder, and 40 at the other site. */
function writeSites(t: TestContext): void {
  enterFolder(t);
  for (const [file, high] of Object.entries({ 'a.csv': 3, 'b.csv': 40 })) {
    const gradeOf = (row: number) => (row < high ? 'high' : ['low', 'medium'][row % 2]);
    const rows = Array.from({ length: 150 }, (_, row) => [30 + (row % 53), (row % 17) / 4, gradeOf(row)]);
    writeFileSync(file, ['age,marker,grade', ...rows].join('\n'));
  }
}

test("a site with the founder's rare class joins as in 0.6.0, and as in 0.7.0", bounded, async (t) => {
  writeSites(t);
  const { link, peer } = await train({ ...request, classes, role: 'observer' });
  try {
    for (const site of [{ directory: 'plain' }, { directory: 'mapped', classMap }]) {
      const { onEvent, until } = collectEvents();
      const job = await join(link, { ...peerOptions, data: ['b.csv'], ...site, onEvent });
      await Promise.race([until('contributed'), job.peer.finished]).finally(() => job.peer.stop());
    }
  } finally {
    await peer.stop();
  }
});

test('a rare class is refused, unless it is renamed or declared', async (t) => {
  writeSites(t);
  const notes: object[] = [];
  const onProgress = (progress: object) => notes.push(progress);
  const { run } = await planTraining({ ...request, classMap, onProgress });
  assert.doesNotMatch(JSON.stringify([run.data, notes]), /high|fewer than 5/);
  await assert.rejects(
    planTraining(request),
    /fewer than 5 patients with "high".*all peers.*--map-class.*--classes/,
  );
  assert.deepEqual((await planTraining({ ...request, classes })).run.data.label.classes, classes);
});

test('a run that 0.7.0 gave a neutral class explains it, and reads a mapped label', async (t) => {
  writeSites(t);
  const label = { name: 'grade', classes: ['rare-1', 'low', 'medium'] };
  const data = { ...(await planTraining({ ...request, classes })).run.data, label };
  await assert.rejects(encodeTable(['b.csv'], data), /no class "high".*"rare-1" stands for.*Ask the founder/);
  const [targets] = (await encodeTable(['b.csv'], data, { classMap })).columns;
  assert.deepEqual(targets.classes[0], { name: 'rare-1', number: 0, count: 40 });
});

test('numbered classes with a rare one stay classes where the request needs classes', async (t) => {
  enterFolder(t);
  const rows = Array.from({ length: 150 }, (_, row) => [30 + (row % 53), row < 3 ? 6 : row % 6]);
  writeFileSync('a.csv', ['age,topic', ...rows].join('\n'));
  const numbered = { ...request, label: 'topic' };
  await assert.rejects(
    planTraining({ ...numbered, classWeights: 'balanced' }),
    /fewer than 5 patients with "6"/,
  );
  await assert.rejects(schemaOf({ ...numbered, model: 'encoder' }), /fewer than 5 patients with "6"/);
  assert.ok('scale' in (await schemaOf(numbered)).label);
});

test('images of a rare class are refused unless it is renamed or declared, and CT scans without a window', async (t) => {
  enterFolder(t);
  const scans = (folder, modality) =>
    Array.from({ length: 18 }, (_, at) => [
      `${folder}/${at < 6 ? 'high' : 'low'}/IM${at}`,
      dicomFile(8, new Int16Array(64).fill(at), {
        '0008,0060': ['CS', modality],
        '0010,0020': ['LO', `${at >> 1}`],
      }),
    ]);
  await writeFiles('.', Object.fromEntries([...scans('mr', 'MR'), ...scans('ct', 'CT')]));
  const plan = async (folder, more = {}) =>
    (await planTraining({ ...peerOptions, data: [folder], ...more })).run.data;
  await assert.rejects(plan('mr'), /fewer than five patients or images have "high".*--map-class.*--classes/);
  assert.deepEqual((await plan('mr', { classMap })).classes, ['low', 'rare-1']);
  await assert.rejects(plan('ct', { classes }), /CT scans.*--pixel-range/);
  const pixelRange = { min: -160, max: 240 };
  assert.partialDeepStrictEqual(await plan('ct', { classes, pixelRange }), { classes, pixelRange });
});
