import assert from 'node:assert/strict';
import { appendFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../test/temporary-folder.ts';
import { textPieceBytes } from '../src/defaults.ts';
import type { ReadingProgress } from '../src/formats/reading.ts';
import { readTexts } from '../src/read-texts.ts';
import type { TextPiece } from '../src/text-taker.ts';
import { MemoryTaker } from './memory-taker.ts';
import { mill, readAll } from './setting.ts';

test('readTexts hands over the texts of one file after another, and counts them', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), mill.korean);
  writeFileSync(join(folder, 'b.jsonl'), '{"text": "one"}\n{"text": "two"}\n');
  writeFileSync(join(folder, 'c.txt'), `\ufeff${mill.korean}`);
  writeFileSync(join(folder, 'd.txt'), '');
  const taker = new MemoryTaker();
  const progress: ReadingProgress[] = [];
  const report = await readTexts([folder], taker, { onProgress: (each) => progress.push(each) });
  assert.deepEqual(taker.texts, [mill.korean, 'one', 'two']);
  const bytes = Buffer.byteLength(mill.korean);
  assert.deepEqual(report.formats, {
    text: { files: 1, documents: 1, bytes, tokens: bytes },
    'JSON lines': { files: 1, documents: 2, bytes: 7, tokens: 7 },
  });
  assert.equal(report.tokens, bytes + 7);
  assert.deepEqual(
    report.left.map(({ reason }) => reason),
    [`same text as ${join(folder, 'a.txt')}`, 'empty'],
  );
  const { doneBytes, totalBytes, doneFiles } = progress.at(-1) as ReadingProgress;
  assert.deepEqual([doneBytes, doneFiles], [totalBytes, 4]);
});

test('readTexts cuts a long text after a line, or else between two letters', async (t) => {
  const folder = temporaryFolder(t);
  const lines = mill.hindi.repeat(Math.ceil((1.5 * textPieceBytes) / Buffer.byteLength(mill.hindi)));
  const line = `a${'語'.repeat(textPieceBytes / 2)}\n`;
  writeFileSync(join(folder, 'a.txt'), lines);
  writeFileSync(join(folder, 'b.txt'), line);
  const taker = new MemoryTaker();
  await readTexts([folder], taker);
  assert.deepEqual(taker.texts, [lines, line]);
  for (const { bytes, isContinued } of taker.pieces) {
    assert.ok(bytes.length <= textPieceBytes);
    const end = Buffer.from(bytes).toString('utf8', bytes.length - 3);
    if (isContinued) assert.match(end, /^(..\n|語)$/s);
  }
});

test('readTexts reads a file again only if it changed or the taker forgot it', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), mill.greek);
  writeFileSync(join(folder, 'b.txt'), mill.thai);
  const first = new MemoryTaker();
  const report = await readTexts([folder], first);
  const second = new MemoryTaker(first.kept);
  assert.deepEqual(await readTexts([folder], second), report);
  assert.deepEqual([second.texts, second.kept], [[], first.kept]);
  appendFileSync(join(folder, 'b.txt'), mill.thai);
  const third = new MemoryTaker(first.kept);
  await readTexts([folder], third);
  assert.deepEqual(third.texts, [mill.thai.repeat(2)]);
});

test('readTexts ends at once when it is told to, and when the taker fails', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), mill.greek);
  const stop = new AbortController();
  class Failing extends MemoryTaker {
    override take(): void {
      if (!this.isFull) stop.abort(new Error('enough'));
      else throw new Error('the disk is full');
    }
    isFull = false;
  }
  const taker = new Failing();
  writeFileSync(join(folder, 'b.txt'), mill.thai);
  await assert.rejects(readTexts([folder], taker, stop), /enough/);
  taker.isFull = true;
  await assert.rejects(readTexts([folder], taker), /the disk is full/);
});

test('readTexts goes on where files change, shrink and vanish under its hands', async (t) => {
  const folder = temporaryFolder(t);
  const [first, grown, shrunk, gone] = ['a.txt', 'b.txt', 'c.txt', 'd.txt'].map((name) => join(folder, name));
  const long = mill.russian.repeat((4 * textPieceBytes) / Buffer.byteLength(mill.russian));
  writeFileSync(first as string, 'first\n');
  writeFileSync(grown as string, `1${long}`);
  writeFileSync(shrunk as string, `2${long}`);
  writeFileSync(gone as string, 'gone');
  class Meddler extends MemoryTaker {
    override take(piece: TextPiece): void {
      super.take(piece);
      if (piece.bytes[0] === 0x31) appendFileSync(grown as string, 'more');
      if (piece.bytes[0] === 0x32) truncateSync(shrunk as string, 10);
      rmSync(gone as string, { force: true });
    }
  }
  const taker = new Meddler();
  const report = await readTexts([folder], taker);
  assert.deepEqual(taker.texts, ['first\n', `1${long}`]);
  assert.deepEqual(report.left, [
    { path: shrunk, reason: 'truncated while it was read' },
    { path: gone, reason: 'vanished before it was read' },
  ]);
});

test('readTexts reports what it read', async (t) => {
  const folder = temporaryFolder(t);
  writeFileSync(join(folder, 'a.txt'), mill.japanese);
  writeFileSync(join(folder, 'b.txt'), Buffer.from('caf\xe9 ', 'latin1'));
  const { report } = await readAll(folder);
  const bytes = Buffer.byteLength(`${mill.japanese}café`);
  const amount = { files: 2, documents: 2, bytes, tokens: bytes };
  assert.deepEqual(report, {
    ...amount,
    formats: { text: amount },
    left: [],
    guesses: [{ path: join(folder, 'b.txt'), guess: report.guesses[0]?.guess }],
    beginning: mill.japanese.trimEnd(),
  });
});
