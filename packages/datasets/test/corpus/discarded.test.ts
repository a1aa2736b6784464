import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { byteTokenizer } from '@murmuration/tokenizer';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../../documents/src/read-texts.ts';
import { TextMarker } from '../../../documents/src/units/text-marker.ts';
import { chatGpt, exported, mbox } from '../../../documents/test/discarded/samples.ts';
import { MemoryTaker } from '../../../documents/test/memory-taker.ts';
import { readFiles } from '../../../documents/test/setting.ts';
import { readCorpus } from '../../src/batches/text/corpus.ts';
import { sketchData } from '../../src/sketch/sketch-data.ts';
import { textOf } from './setting.ts';

const everybody = { sentMail: false };

for (const [name, [finding, files]] of Object.entries(exported))
  test(`${name}: what its user does not see is left out and reported, unless it is included`, async (t) => {
    const { texts, turns, report } = await readFiles(t, files, everybody);
    assert.doesNotMatch(JSON.stringify([texts, turns, report]), /UNSEEN/);
    assert.match(texts.join(), /Shown/);
    assert.deepEqual(
      report.findings?.filter(({ isLeftOut }) => isLeftOut).map(({ what }) => what),
      [finding],
    );
    assert.match((await readFiles(t, files, { ...everybody, include: ['**'] })).texts.join(), /UNSEEN/);
  });

test('mail stays that only resembles discarded mail', async (t) => {
  for (const mark of [
    'X-Gmail-Labels: Inbox,Novel/Drafts,"Eggs, Spam"\nX-Spam-Flag: YES',
    'X-Mozilla-Status: 0011\nX-Mozilla-Keys: nonjunk\nX-Spam-Flag: YES',
    'X-Status: Delivered',
    'Subject: Flags\n\nX-Mozilla-Status: 0009',
  ])
    assert.equal(
      (await readFiles(t, { 'drafts/All mail Including Spam and Trash.mbox': mbox(mark) }, everybody)).texts
        .length,
      2,
      mark,
    );
});

test("an answer keeps the words that ChatGPT's widgets show", async (t) => {
  const answer =
    '\ue203See \ue200entity\ue202["city","Ghent",0]\ue201 in 【May】\ue204【4:0†source】. \ue200cite\ue202turn0';
  const { turns } = await readFiles(t, { 'a.json': chatGpt([], answer) });
  assert.equal(turns[0]?.at(-1)?.content, 'See Ghent in 【May】.');
});

test('a trash folder is skipped, except for what is included', async (t) => {
  const files = { 'bin/a.txt': 'one', 'trash/b.txt': 'two', 'trash/old/c.txt': 'three' };
  const { texts, reasons } = await readFiles(t, files);
  assert.deepEqual([texts, reasons], [['one'], ['ignored as a trash folder']]);
  assert.deepEqual((await readFiles(t, files, { include: ['b.txt'] })).texts, ['one', 'two']);
});

function saved(t: TestContext, name: string): string {
  const [file, content] = Object.entries(exported[name][1])[0];
  const path = join(temporaryFolder(t), file.replace(/.*\//, ''));
  writeFileSync(path, content);
  return path;
}

const digestOf = (values: readonly unknown[]): string => hash('sha256', values.join()).slice(0, 16);

test('exports keep the sketches and the marks that 0.8.0 wrote into privacy ledgers', async (t) => {
  const [taker, marker, sketches] = [new MemoryTaker(), new TextMarker(undefined), [] as unknown[]];
  for (const name of Object.keys(exported)) {
    const { samples, records, lines, phrases } = (await sketchData([saved(t, name)])).stored;
    sketches.push(samples, records, lines, phrases);
    if (name.startsWith('ChatGPT')) await readTexts([saved(t, name)], taker, { units: {} });
  }
  const marks = taker.pieces.map((piece) => marker.take(piece)?.unit.toString('hex'));
  assert.deepEqual([digestOf(sketches), digestOf(marks)], ['09a1d5084a2f9578', 'aeb8c08eacb06bcc']);
});

test('tokens that 0.8.0 cached of deleted mail are not used', async (t) => {
  const [path, cache] = [join(temporaryFolder(t), 'Inbox'), temporaryFolder(t)];
  writeFileSync(
    path,
    Array.from({ length: 40 }, (_, at) => mbox('X-Status: D').replace('Shown', textOf(`a${at}`, 8))).join(''),
  );
  const files = { paths: [path], seed: 'run', tokenizer: byteTokenizer, learnsAll: false, ...everybody };
  const cached = () =>
    readdirSync(cache, { recursive: true, withFileTypes: true })
      .filter((each) => each.isFile())
      .map((each) => join(each.parentPath, each.name));
  const hasDeleted = () =>
    cached().some((file) => readFileSync(file, 'latin1').replaceAll('\0', '').includes('UNSEEN'));
  (await readCorpus(cache, { ...files, include: ['**'] })).close();
  for (const index of cached().filter((file) => file.endsWith('index.jsonl')))
    writeFileSync(
      index,
      readFileSync(index, 'utf8')
        .replace(/"version":\d+/, '"version":4')
        .replace('"isIncluded":true,', ''),
    );
  assert.ok(hasDeleted());
  (await readCorpus(cache, files)).close();
  assert.ok(!hasDeleted());
});
