import assert from 'node:assert/strict';
import { chmodSync, linkSync, mkdirSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { GiB } from '@murmuration/base';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { readTexts } from '../src/read-texts.ts';
import { MemoryTaker } from './memory-taker.ts';
import { mill, readAll } from './setting.ts';

const pixel = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAAAAAA6fptVAAAACklEQVR4nGNgAAAAAgABSK+kcQAAAABJRU5ErkJggg==';

/** Without line ends. */
const textsOf = async (...paths: string[]): Promise<string[]> =>
  (await readAll(...paths)).texts.map((text) => text.trimEnd());

/** What was left out below a folder, by its path there. */
async function leftIn(folder: string): Promise<Record<string, string>> {
  const { report } = await readAll(folder);
  return Object.fromEntries(
    report.left.map(({ path, reason }) => [relative(folder, path), reason.replaceAll(`${folder}/`, '')]),
  );
}

test('readTexts reads folders in order, each file once', async (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, 'b'));
  writeFileSync(join(folder, 'c.txt'), 'third');
  writeFileSync(join(folder, 'a.md'), 'first');
  writeFileSync(join(folder, 'b', 'x.txt'), 'second');
  assert.deepEqual(await textsOf(folder), ['first', 'second', 'third']);
  assert.deepEqual(await textsOf(join(folder, 'c.txt'), folder), ['third', 'first', 'second']);
  assert.deepEqual(await textsOf(join(folder, '*.txt')), ['third']);
});

test('readTexts leaves out what is no text of its own, and says why', async (t) => {
  const folder = temporaryFolder(t);
  mkdirSync(join(folder, '.git'));
  writeFileSync(join(folder, '.git', 'config'), 'hidden');
  writeFileSync(join(folder, 'a.txt'), mill.french);
  writeFileSync(join(folder, 'a.txt~'), mill.german);
  writeFileSync(join(folder, 'b.bak'), mill.german);
  writeFileSync(join(folder, 'copy of a.txt'), mill.french);
  writeFileSync(join(folder, 'empty.txt'), '');
  writeFileSync(join(folder, 'image.png'), Buffer.from(pixel, 'base64'));
  writeFileSync(join(folder, 'unknown'), Buffer.from([1, 2, 0, 3]));
  writeFileSync(join(folder, '~$a.docx'), 'somebody');
  assert.deepEqual(await leftIn(folder), {
    '.git': 'hidden',
    'a.txt~': 'backup or temporary file',
    'b.bak': 'backup or temporary file',
    'copy of a.txt': 'same text as a.txt',
    'empty.txt': 'empty',
    'image.png': 'an image',
    unknown: 'an unsupported binary file',
    '~$a.docx': 'editor lock file',
  });
  assert.deepEqual(await textsOf(join(folder, 'a.txt~')), [mill.german.trimEnd()], 'what is named is read');
});

test('readTexts follows links once, after the files that are there', async (t) => {
  const folder = temporaryFolder(t);
  const elsewhere = join(folder, '.store');
  mkdirSync(elsewhere);
  writeFileSync(join(folder, 'm.txt'), 'here');
  writeFileSync(join(elsewhere, 'far.txt'), 'far');
  linkSync(join(folder, 'm.txt'), join(folder, 'z.txt'));
  symlinkSync(elsewhere, join(folder, 'a'));
  symlinkSync(folder, join(folder, 'circle'));
  symlinkSync(join(folder, 'nowhere'), join(folder, 'dead'));
  symlinkSync(join(folder, 'm.txt'), join(folder, 'b.txt'));
  assert.deepEqual(await textsOf(folder), ['here', 'far']);
  assert.deepEqual(await leftIn(folder), {
    '.store': 'hidden',
    'b.txt': 'same file as m.txt',
    circle: `same file as ${folder}`,
    dead: 'broken symbolic link',
    'z.txt': 'same file as m.txt',
  });
});

test('readTexts opens files whose names are no UTF-8', {
  skip: process.platform !== 'linux',
}, async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(
    Buffer.concat([Buffer.from(`${folder}/caf`), Buffer.from([0xe9]), Buffer.from('.txt')]),
    'old',
  );
  writeFileSync(join(folder, 'Été 训练 #1 100%.txt'), 'new');
  assert.deepEqual(await textsOf(folder), ['old', 'new']);
});

const isRoot = process.getuid?.() === 0 || process.platform === 'win32';
test('readTexts goes on without files that it may not read', { skip: isRoot }, async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), 'mine');
  writeFileSync(join(folder, 'b.txt'), 'yours');
  chmodSync(join(folder, 'b.txt'), 0);
  assert.deepEqual(await leftIn(folder), { 'b.txt': 'not readable: permission denied' });
});

test('readTexts does not read the whole of a large file to find that it is none', async (t) => {
  const folder = temporaryFolder(t);
  const large = join(folder, 'large');
  writeFileSync(join(folder, 'a.txt'), 'first');
  writeFileSync(large, Buffer.alloc(100));
  truncateSync(large, 1_000 * GiB);
  assert.deepEqual(await textsOf(folder), ['first']);
});

test('readTexts goes on without a path that is gone', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), 'here');
  const gone = join(folder, 'unplugged');
  const { texts, report } = await readAll(gone, folder);
  assert.deepEqual([texts, report.left], [['here'], [{ path: gone, reason: 'no such file or folder' }]]);
});

test('readTexts refuses paths where nothing is', async (t) => {
  const folder = temporaryFolder(t);
  const refusal = (message: RegExp) => ({ name: 'DocumentsError', code: 'no-documents', message });
  const taker = new MemoryTaker();
  await assert.rejects(
    readTexts([join(folder, 'missing')], taker),
    refusal(/missing: no such file or folder/),
  );
  await assert.rejects(readTexts([join(folder, '*.txt')], taker), refusal(/no such file or folder/));
});
