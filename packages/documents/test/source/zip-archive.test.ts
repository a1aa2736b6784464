import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { MiB } from '@murmuration/base';
import { strToU8, zipSync } from 'fflate';
import { fc } from '../../../../test/properties.ts';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../src/read-texts.ts';
import { compareSelection } from '../../src/selection/lapsed-exclusions.ts';
import { movedExclusions } from '../../src/selection/moved-exclusions.ts';
import { isMail } from '../../src/source/is-mail.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { mill, zipOf } from '../setting.ts';

type Files = Record<string, string | Uint8Array>;

function saved(t: TestContext, files: Files): string {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

const packed = (files: Files, level: 0 | 6 = 6): Uint8Array =>
  zipSync(Object.fromEntries(Object.entries(files).map(([name, each]) => [name, Buffer.from(each)])), {
    level,
  });

const savedZip = (t: TestContext, bytes: Uint8Array): string => join(saved(t, { 'a.zip': bytes }), 'a.zip');

/** With paths from the first given one. */
async function read(paths: readonly string[], options = {}) {
  const taker = new MemoryTaker();
  const { left, warnings } = await readTexts(paths, taker, options);
  const nameOf = (path: string): string => relative(paths[0] ?? '', path).replaceAll('\\', '/');
  return {
    texts: taker.texts,
    read: taker.kept.map(({ path }) => nameOf(path)),
    left: Object.fromEntries(left.map(({ path, reason }) => [nameOf(path), reason])),
    warnings,
  };
}

const notes: Files = {
  'z.txt': mill.german,
  'notes/Mühle.md': mill.french.repeat(40_000),
  'notes/letter.docx': zipOf({ 'word/document.xml': '<w:p><w:r><w:t>Dear Ada.</w:t></w:r></w:p>' }),
  'notes/old.txt.gz': gzipSync(mill.polish),
  'notes/empty.txt': '',
  'notes/drafts/a.txt': 'Ignored.',
  'notes/.gitignore': 'drafts\n',
  'notes/prod.env': 'KEY=1',
  'notes/server.log': 'started',
  'notes/inner.zip': zipOf({ 'a.txt': 'Inner.' }),
  'Trash/a.txt': 'Trashed.',
  '__MACOSX/._z.txt': 'Fork.',
  'conversations.json': JSON.stringify([{ text: mill.greek }]),
  'user.json': JSON.stringify({ text: 'Ada Miller of Mill Road' }),
};

test('a named ZIP is read as its unpacked folder is', async (t) => {
  const expected = await read([saved(t, notes)]);
  assert.deepEqual(expected.read, [
    'conversations.json',
    'notes/Mühle.md',
    'notes/letter.docx',
    'notes/old.txt.gz',
    'z.txt',
  ]);
  assert.equal(expected.left['user.json'], 'ignored as account data');
  const ofWindows = Object.entries(notes).map(([name, each]) => [name.replaceAll('/', '\\'), each]);
  for (const bytes of [packed(notes), packed(notes, 0), packed(Object.fromEntries(ofWindows))])
    assert.deepEqual(await read([savedZip(t, bytes)]), expected);
});

test('a ZIP is read with ZIP64, a comment, and names in the code page of DOS', async (t) => {
  const bytes = readFileSync(join(import.meta.dirname, 'fixtures/zip64.zip'));
  const { read: names, texts } = await read([savedZip(t, bytes)]);
  assert.deepEqual([names, texts], [['Mühle.txt'], ['The mill is open.\n']]);
});

test('a ZIP within a folder stays closed, unless it is named, too', async (t) => {
  const folder = saved(t, { 'a.zip': packed({ 'a.txt': mill.german }), 'b.txt': mill.french });
  for (const [path, options] of [
    [folder, {}],
    [folder, { include: ['*'] }],
    [join(folder, '*'), {}],
  ] as const)
    assert.deepEqual((await read([path], options)).texts, [mill.french]);
  const both = await read([folder, join(folder, 'a.zip')]);
  assert.deepEqual([both.read, both.left], [['b.txt', 'a.zip/a.txt'], {}]);
  assert.deepEqual((await read([join(folder, 'a.zip/a.txt')])).texts, [mill.german]);
});

test("a chat's ZIP stays one file, without its attachments", async (t) => {
  const chat = '1/5/25, 10:00 - Ada: Where?\n1/5/25, 10:01 - Ben: Loft.\n';
  const day = JSON.stringify([{ type: 'message', user: 'UA', text: 'Hello.', ts: '1746000000.000100' }]);
  for (const files of [{ 'Chat mit Ada.txt': chat }, { 'users.json': '[]', 'general/2025-05-01.json': day }])
    assert.deepEqual((await read([savedZip(t, packed({ ...files, 'sent.md': mill.german }))])).read, ['']);
});

test('of Takeout and Discord only what people wrote is read', async (t) => {
  const record = JSON.stringify([{ text: mill.greek }]);
  const takeout = { 'Takeout/Meine Aktivitäten/a.txt': mill.german, 'Takeout/Drive/a.txt': mill.french };
  const discord = {
    'README.txt': mill.german,
    'Activity/events.json': record,
    'Messages/index.json': record,
    'Messages/c1/channel.json': record,
    'Messages/c1/messages.json': JSON.stringify([{ ID: 1, Timestamp: '2026', Contents: mill.french.trim() }]),
  };
  for (const files of [takeout, discord])
    assert.deepEqual((await read([savedZip(t, packed(files))])).texts.join().trim(), mill.french.trim());
});

test('an excluded member is left out, and its exclusion follows the archive', async (t) => {
  const files = { 'c1/a.txt': mill.german, 'c2/a.txt': mill.french };
  const zip = savedZip(t, packed(files));
  const first = { data: [zip], exclude: [join(zip, 'c1/a.txt')] };
  const { texts, left, warnings } = await read([zip], first);
  assert.deepEqual([texts, Object.keys(left), warnings], [[mill.french], ['c1/a.txt'], undefined]);
  const { selected, lapse } = compareSelection({ ...first, saved: first }, undefined, false);
  assert.equal(lapse ?? compareSelection({ ...first, saved: first }, selected, false).lapse, undefined);

  writeFileSync(zip, packed({ 'c3/b.txt': mill.german, 'c2/a.txt': mill.french }));
  assert.equal(
    compareSelection({ ...first, saved: first }, selected, false).lapse?.path,
    join(zip, 'c3/b.txt'),
  );

  writeFileSync(zip, packed(files));
  const moved = join(dirname(zip), 'b.zip');
  renameSync(zip, moved);
  for (const place of [moved, saved(t, files)])
    assert.deepEqual(movedExclusions(first.exclude, [place], first), [join(place, 'c1/a.txt')]);
});

test('isMail tells a mailbox by its beginning, also in a ZIP', (t) => {
  const files = {
    Inbox: 'From - Fri Apr 03 18:00:00 2026\nTo: ada@example.org\n\nHello.\n',
    note: mill.german,
  };
  for (const place of [saved(t, files), savedZip(t, packed(files))])
    assert.deepEqual(
      ['Inbox', 'note', 'absent'].map((name) => isMail(join(place, name))),
      [true, false, false],
    );
});

test('damaged members, passwords, bombs and paths that lead out are left out', async (t) => {
  const whole = Buffer.from(packed({ 'a.txt': mill.german.repeat(9), 'b.txt': mill.french }));
  const entry = whole.indexOf('PK\x01\x02');
  for (const [at, value, reason] of [
    [entry + 8, 1, /password/],
    [entry + 10, 12, /unsupported compression/],
    [entry + 16, 0, /damaged/],
    [entry + 24, 9, /damaged/],
    [entry + 26, 9, /damaged/],
    [entry + 26, 32, /damaged/],
    [40, 0xffff, /damaged/],
  ] as const) {
    const bytes = Buffer.from(whole);
    bytes.writeUInt16LE(value, at);
    const { texts, left } = await read([savedZip(t, bytes)]);
    assert.deepEqual(texts, [mill.french]);
    assert.match(left['a.txt'] ?? '', reason);
  }
  assert.match((await read([savedZip(t, whole.subarray(0, -30))])).left[''] ?? '', /^a damaged ZIP file/);
  const bomb = Buffer.from(whole);
  bomb.writeUInt32LE(65 * MiB, entry + 24);
  assert.match((await read([savedZip(t, bomb)])).left[''] ?? '', /^decompresses to more than/);
  assert.deepEqual((await read([savedZip(t, zipSync({ '../a.txt': strToU8('Out.') }))])).texts, []);
});

test('a changed byte of a ZIP never gives another text, or an error', async (t) => {
  const whole = packed({ 'a.txt': mill.german, 'b/c.txt': mill.french });
  const zip = savedZip(t, whole);
  await fc.assert(
    fc.property(fc.integer({ min: 2, max: whole.length - 1 }), fc.nat(255), async (at, value) => {
      writeFileSync(zip, whole.with(at, value));
      for (const text of (await read([zip])).texts) assert.ok(text === mill.german || text === mill.french);
    }),
  );
});
