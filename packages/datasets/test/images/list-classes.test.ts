import assert from 'node:assert/strict';
import { test } from 'node:test';
import { writeFiles } from '../../../../test/image-files.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { type ImageClassesInit, listImageClasses } from '../../src/images/list-classes.ts';
import { openPictures } from '../../src/images/open-pictures.ts';

type Files = Parameters<typeof writeFiles>[1];

test('listImageClasses sorts, merges and maps labels, and each label then has a class', async (t) => {
  async function namesOf(
    files: Files,
    init: Partial<ImageClassesInit> = {},
  ): Promise<readonly string[] | undefined> {
    const found = listImageClasses(await writeFiles(temporaryFolder(t), files), { isSure: false, ...init });
    found?.check(found.names);
    return found?.names;
  }
  const images = { 'a.png': 1, 'b.png': 2, 'c.png': 3 };
  const table = (...labels: string[]): Files => ({
    ...images,
    'labels.csv': `file,label\na.png,${labels[0]}\nb.png,${labels[1]}\nc.png,${labels[2]}\n`,
  });
  assert.deepEqual(await namesOf(table('dog', 'Cat', 'cat')), ['Cat', 'dog']);
  assert.deepEqual(await namesOf(table('10', '2.0', '02')), ['2', '10']);
  assert.deepEqual(await namesOf(table('dog', 'cat', 'pup'), { map: { pup: 'dog' } }), ['cat', 'dog']);
  assert.deepEqual(await namesOf({ ...table('0', '1', '1'), 'classes.txt': 'z\ny\nx\n' }), ['z', 'y', 'x']);
  const texts = { 'figures/a.png': 1, 'a.md': 'text', 'b.md': 'text' };
  assert.equal(await namesOf(texts), undefined);
  assert.deepEqual(await namesOf(texts, { isSure: true }), ['figures']);
});

test('openPictures hashes the order of names in a run that has none', async (t) => {
  const frame = { height: 4, width: 4, channels: 1 } as const;
  const orderOf = async (files: Files) =>
    (await openPictures({ path: await writeFiles(temporaryFolder(t), files), frame, classes: 2 }))
      ?.classOrder;
  const pets = { 'cat/a.png': 1, 'dog/a.png': 2 };
  const sorted = await orderOf(pets);
  assert.equal(sorted?.isSorted, true);
  assert.deepEqual(await orderOf({ 'Dog/a.png': 1, 'classes.txt': 'Cat\nDog' }), {
    ...sorted,
    isSorted: false,
  });
  assert.notEqual((await orderOf({ ...pets, 'classes.txt': 'dog\ncat' }))?.hash, sorted.hash);
  assert.equal(await orderOf({ '0/a.png': 1, '1/a.png': 2 }), undefined);
});
