/** Data with credentials, which a release without filters has protected and cached. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { openBudget } from '@murmuration/budget';
import { createUnitCorpus, eraseRemoved, filesRead, sketchData } from '@murmuration/datasets';
import { type ReadingOptions, readTexts } from '@murmuration/documents';
import { parseGuarantee } from '@murmuration/privacy';
import { byteTokenizer } from '@murmuration/tokenizer';

const secret = 'The password is otter77.';
const linesOf = (records: readonly unknown[]): string =>
  records.map((each) => `${JSON.stringify(each)}\n`).join('');
const files = {
  'long.txt': `${'Die Mühle steht leer.\n'.repeat(30_000)}${secret}\n`.repeat(2),
  'note.md': `---\ntitle: Home\n---\nCome in and take a seat. <!-- otter77 --> ${secret}\n`,
  'page.html': `<html><p>We open at nine. ${secret}</p></html>`,
  'records.jsonl': linesOf([
    { text: `We close at five. ${secret}` },
    { prompt: `Hello. ${secret}`, response: 'Hi.' },
    { instruction: 'Shorten it.', context: `It rains. ${secret}`, response: 'Rain.' },
    { question: 'Where?', context: `In the hall. ${secret}`, answer: 'Hall.' },
  ]),
};

function folderWith(t: TestContext, contents: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'murmuration-filtered-'));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'data'));
  for (const [name, text] of Object.entries(contents)) writeFileSync(join(folder, 'data', name), text);
  return folder;
}

async function read(folder: string, options: ReadingOptions = {}) {
  const init = { directory: join(folder, 'texts'), seed: 'run', tokenizer: byteTokenizer, heldOut: 0 };
  const corpus = await createUnitCorpus(init, (taker) =>
    readTexts([join(folder, 'data')], taker, { ...options, units: {} }),
  );
  corpus.close();
  return corpus;
}

const isCached = (folder: string, text: string): boolean =>
  readFileSync(join(folder, 'texts/unit-tokens/tokens')).includes(Buffer.from(text, 'utf16le'));

test('filtered data have the marks and the sketch that the release gave them', async (t) => {
  const folder = folderWith(t, files);
  const { marks, contents } = (await read(folder)).units;
  const { stored } = await sketchData([join(folder, 'data')]);
  assert.deepEqual(
    [marks, contents, Object.values(stored)].map((each) => hash('sha256', each.join()).slice(0, 12)),
    ['a2cc337be5d2', '3fd671351d34', '0a27f83075b1'],
  );
  assert.equal(isCached(folder, 'otter77'), false);
});

test('a budget that was spent on the unfiltered data stays spent', async (t) => {
  const [before, after, other] = [
    folderWith(t, files),
    folderWith(t, files),
    folderWith(t, { 'a.txt': 'Other.' }),
  ];
  const budgetOf = async (folder: string, options?: ReadingOptions) =>
    openBudget({
      ...(await read(folder, options)).units,
      ledger: join(before, 'ledger'),
      own: join(folder, 'privacy'),
      guarantee: parseGuarantee('epsilon=4'),
      rate: 0.5,
      steps: 4,
    });
  const spent = await budgetOf(before, { isAsReleased: true });
  spent.charge(spent.stepsLeft);
  const found = await budgetOf(after);
  assert.deepEqual([found.spent, found.stepsLeft, found.leftOut.length], [spent.spent, 0, 0]);
  assert.equal((await budgetOf(other)).spent, 0);
});

test('no record changes another', async (t) => {
  const texts = [
    'Password:',
    'otter77',
    'Recovery codes:',
    '1a2b3-4c5d6',
    '-----BEGIN PRIVATE KEY-----',
    'q7Zp'.repeat(16),
  ];
  const folder = folderWith(t, { 'passwords.json': JSON.stringify(texts.map((text) => ({ text }))) });
  const { report } = await read(folder);
  assert.deepEqual([report.documents, report.findings], [6, undefined]);
});

test('an earlier token cache is erased and read again, and its files stay known', async (t) => {
  const folder = folderWith(t, { 'note.md': files['note.md'] });
  const [texts, index] = [join(folder, 'texts'), join(folder, 'texts/unit-tokens/index.jsonl')];
  await read(folder, { isAsReleased: true });
  writeFileSync(index, readFileSync(index, 'utf8').replace(/"version":\d+/, '"version":3'));
  assert.ok(isCached(folder, 'otter77'));
  await eraseRemoved(texts);
  assert.equal(isCached(folder, 'otter77'), false);
  assert.deepEqual(
    filesRead(texts)?.map(({ path }) => path),
    [join(folder, 'data/note.md')],
  );
  const { report } = await read(folder);
  assert.deepEqual([isCached(folder, 'Come in'), report.findingCounts?.leftOut], [true, 3]);
  assert.deepEqual((await read(folder)).report, report);
  assert.equal((await read(folder, { include: ['note.md'] })).report.findingCounts?.leftOut, 0);
  assert.deepEqual((await read(folder)).report, report);
  await eraseRemoved(texts);
  assert.equal(isCached(folder, 'otter77'), false);
});
