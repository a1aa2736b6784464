import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { createRandom, type Random } from '@murmuration/base';
import { noteProtected, openBudget, pendingProtection } from '@murmuration/budget';
import { encodeTable, risingOnce } from '@murmuration/datasets';
import { parquetWriteBuffer } from 'hyparquet-writer';
import sharp from 'sharp';
import { tablesIn } from '../packages/datasets/src/sketch/sketch-table.ts';
import { jsonLinesOf, zipOf } from '../packages/documents/test/setting.ts';
import { findProtected, noteContents } from '../packages/peer/src/privacy/protected-copies.ts';
import { npyFile } from './npy-files.ts';
import { temporaryFolder } from './temporary-folder.ts';

type Files = Record<string, string | Uint8Array>;
type Rows = (string | number)[][];

const guarantee = { epsilon: 8, delta: 1e-6, unit: 'row' };

function saved(t: TestContext, files: Files): string {
  const folder = temporaryFolder(t);
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return folder;
}

/** Protects files and deletes them. Returns a test of other files. */
async function protect(t: TestContext, files: Files): Promise<(files: Files) => Promise<boolean>> {
  const [ledger, original] = [temporaryFolder(t), saved(t, files)];
  noteProtected(ledger, [original], guarantee);
  await noteContents(ledger, [original]);
  rmSync(original, { recursive: true });
  return async (others) => (await findProtected([ledger], [saved(t, others)])) !== undefined;
}

async function missedOf(copies: Files, isFound: (files: Files) => Promise<boolean>): Promise<string[]> {
  const missed = [];
  for (const [name, content] of Object.entries(copies))
    if (!(await isFound({ [name]: content }))) missed.push(name);
  return missed;
}

function drawn<Item>(seed: string, length: number, draw: (random: Random, index: number) => Item): Item[] {
  const random = createRandom(seed);
  return Array.from({ length }, (_, index) => draw(random, index));
}

const withHeader = (rows: Rows, prefix = 'c'): Rows => [rows[0].map((_, at) => `${prefix}${at}`), ...rows];
const csvOf = (rows: Rows, delimiter = ',', prefix = 'c'): string =>
  withHeader(rows, prefix)
    .map((row) => `${row.join(delimiter)}\n`)
    .join('');
const turned = (rows: Rows): Rows => rows.map((row) => row.toReversed()).reverse();

function workbookOf(...sheets: Rows[]): Uint8Array {
  const cellOf = (cell: string | number): string =>
    typeof cell === 'number' ? `<c><v>${cell}</v></c>` : `<c t="inlineStr"><is><t>${cell}</t></is></c>`;
  const sheetOf = (rows: Rows): string =>
    `<worksheet><sheetData>${rows.map((row) => `<row>${row.map(cellOf).join('')}</row>`).join('')}</sheetData></worksheet>`;
  const listed = (entry: (at: number) => string): string => sheets.map((_, at) => entry(at)).join('');
  return zipOf({
    'xl/workbook.xml': `<workbook><sheets>${listed((at) => `<sheet name="s${at}" r:id="r${at}"/>`)}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${listed((at) => `<Relationship Id="r${at}" Type="/worksheet" Target="worksheets/sheet${at}.xml"/>`)}</Relationships>`,
    ...Object.fromEntries(sheets.map((rows, at) => [`xl/worksheets/sheet${at}.xml`, sheetOf(rows)])),
  });
}

function npyOf(rows: number[][], type: 'f4' | 'f8'): Buffer {
  const values = (type === 'f4' ? Float32Array : Float64Array).from(rows.flat());
  return npyFile(`<${type}`, [rows.length, rows[0].length], new Uint8Array(values.buffer));
}

const cohortOf = (seed: string): Rows =>
  drawn(seed, 200, (random, row) => [
    `P${row}`,
    20 + random.below(60),
    (180 + random.below(200)) / 10,
    ['Nord', 'Süd'][random.below(2)],
    random.below(2),
  ]);
const cohort = cohortOf('ours');

test('findProtected recognizes a table in any format and layout, and no other cohort', async (t) => {
  const isFound = await protect(t, { 'cohort.csv': csvOf(cohort) });
  const columnData = cohort[0].map((_, at) => ({ name: `c${at}`, data: cohort.map((row) => row[at]) }));
  const copies = {
    'turned.csv': csvOf(turned(cohort), ',', 'renamed'),
    'excerpt.csv': csvOf(turned(cohort.filter((_, row) => row % 15 === 0))),
    'merged.csv': csvOf(turned([...cohortOf('a'), ...cohort, ...cohortOf('b')])),
    'german.csv': Buffer.from(csvOf(turned(cohort), ';').replaceAll('.', ','), 'latin1'),
    'wide.tsv': Buffer.from(`\ufeff${csvOf(cohort, '\t')}`, 'utf16le'),
    'packed.csv.gz': gzipSync(csvOf(cohort)),
    'second-sheet.xlsx': workbookOf([['about'], ['a study']], withHeader(cohort)),
    'cohort.parquet': new Uint8Array(parquetWriteBuffer({ columnData })),
    'cohort.jsonl': jsonLinesOf(cohort.map((row) => ({ ...row }))),
    'dropped.csv': csvOf(turned(cohort.map((row) => row.slice(1)))),
    'added.csv': csvOf(turned(cohort.map((row) => [...row, 'site']))),
    'features.npy': npyOf(
      cohort.map((row) => row.slice(1, 3).map(Number)),
      'f4',
    ),
  };
  assert.deepEqual(await missedOf(copies, isFound), []);
  assert.ok(
    await isFound({ 'other.csv': csvOf(cohortOf('a')), 'some.csv': csvOf(turned(cohort.slice(0, 40))) }),
  );
  assert.ok(!(await isFound({ 'cohort.csv': csvOf(cohortOf('theirs')) })));
});

const answers = (random: Random, length: number, odds: number): string[] =>
  Array.from({ length }, () => (random.below(odds) === 0 ? 'yes' : 'no'));

for (const [name, draw] of Object.entries<(random: Random, row: number) => Rows[number]>({
  'yes and no': (random) => answers(random, 6, 2),
  'serial numbers and rare findings': (random, row) => [row, ...answers(random, 4, 20)],
  'a few categories': (random) => ['a', 'b', 'c', 'd'].map((name) => `${name}${random.below(4)}`),
}))
  test(`findProtected tells a copy from equal rows by chance in tables of ${name}`, async (t) => {
    const rows = drawn('ours', 400, draw);
    const isFound = await protect(t, { 'a.csv': csvOf(rows) });
    assert.deepEqual(
      await missedOf({ 'turned.csv': csvOf(turned(rows)), 'head.csv': csvOf(rows.slice(0, 80)) }, isFound),
      [],
    );
    for (const length of [20, 100, 400, 1_000])
      assert.ok(!(await isFound({ 'a.csv': csvOf(drawn(`theirs ${length}`, length, draw)) })), `${length}`);
  });

test('findProtected recognizes conversations in any layout, and no others with their system prompt', async (t) => {
  const sentence = (random: Random): string =>
    Array.from({ length: 14 }, () => `wörd${random.below(300)}`).join(' ');
  const pairsOf = (seed: string): string[][] =>
    drawn(seed, 60, (random) => [sentence(random), sentence(random)]);
  const system = { role: 'system', content: drawn('system', 5, sentence).join('\n') };
  const chatsOf = (pairs: string[][]): string =>
    jsonLinesOf(
      pairs.map(([asked, said]) => ({
        messages: [system, { role: 'user', content: asked }, { role: 'assistant', content: said }],
      })),
    );
  const pairs = pairsOf('ours');
  const isFound = await protect(t, { 'chats.jsonl.gz': gzipSync(chatsOf(pairs)) });
  const paragraphs = pairs.flat().map((text) => `<w:p><w:r><w:t>${text}</w:t></w:r></w:p>`);
  const copies = {
    'excerpt.jsonl': chatsOf(pairs.slice(40, 50)),
    'alpaca.json': JSON.stringify(pairs.map(([instruction, output]) => ({ output, instruction })).reverse()),
    'pairs.xlsx': workbookOf(withHeader(pairs)),
    'wrapped.txt': Buffer.from(
      `\ufeff${pairs
        .flat()
        .join(' ')
        .replace(/(.{60,}?) /g, '$1\r\n')}`,
      'utf16le',
    ),
    'notes.docx': zipOf({
      'word/document.xml': `<w:document><w:body>${paragraphs.join('')}</w:body></w:document>`,
    }),
  };
  assert.deepEqual(await missedOf(copies, isFound), []);
  assert.ok(!(await isFound({ 'chats.jsonl': chatsOf(pairsOf('theirs')) })));
});

test('findProtected recognizes images in another lossless format and as an array', async (t) => {
  const pixelsOf = (seed: string): number[][] => [
    ...drawn(seed, 5, (random) => Array.from({ length: 192 }, () => random.below(256))),
    Array(192).fill(0),
  ];
  async function imagesOf(seed: string, format: 'png' | 'webp'): Promise<Files> {
    const files: Files = {};
    for (const [at, pixels] of pixelsOf(seed).entries())
      files[`${format}-${at}.${format}`] = await sharp(Buffer.from(pixels), {
        raw: { width: 8, height: 8, channels: 3 },
      })
        .toFormat(format, { lossless: true })
        .toBuffer();
    return files;
  }
  const isFound = await protect(t, await imagesOf('ours', 'png'));
  assert.ok(await isFound(await imagesOf('ours', 'webp')));
  assert.ok(await isFound({ 'x.npy': npyOf(pixelsOf('ours').reverse(), 'f8') }));
  assert.ok(!(await isFound(await imagesOf('theirs', 'png'))));
});

async function budgetOf(t: TestContext, ledger: string, path: string) {
  const schema = { kind: 'table', columns: [], label: { name: 'c4', classes: ['0', '1'] } } as const;
  const marks = risingOnce((await encodeTable([path], schema, guarantee)).marks.marks);
  noteProtected(ledger, [path], guarantee);
  return openBudget({ ledger, own: temporaryFolder(t), guarantee, marks, paths: [path], rate: 1, steps: 4 });
}

test('findProtected uses the files or the marks of a ledger without sketches', async (t) => {
  const [ledger, original] = [temporaryFolder(t), saved(t, { 'a.csv': csvOf(cohort) })];
  await budgetOf(t, ledger, original);
  const find = (rows: Rows) => findProtected([ledger], [saved(t, { 'b.csv': csvOf(turned(rows)) })]);
  assert.ok(await find(cohort.map((row) => row.slice(1))));
  rmSync(original, { recursive: true });
  assert.ok(await find(cohort.slice(100, 120)));
  assert.equal(await find(cohortOf('theirs')), undefined);
});

test('noteContents gives a copy with other marks no new budget', async (t) => {
  const ledger = temporaryFolder(t);
  const spent = [];
  for (const rows of [cohort, cohort.map((row) => [...row, 'site']), cohortOf('theirs')]) {
    const path = saved(t, { 'a.csv': csvOf(rows) });
    await noteContents(ledger, [path]);
    const budget = await budgetOf(t, ledger, path);
    spent.push(budget.spent > 0);
    budget.charge(1);
  }
  assert.deepEqual(spent, [false, true, false]);
});

test('noteContents gives no new budget to a copy of data whose protection is pending', async (t) => {
  const [ledger, original] = [temporaryFolder(t), saved(t, { 'a.csv': csvOf(cohort) })];
  const { folder } = pendingProtection(ledger, temporaryFolder(t), original);
  noteProtected(folder, [original], guarantee);
  await noteContents(ledger, [original], undefined, folder);
  (await budgetOf(t, ledger, original)).charge(1);
  const copy = saved(t, { 'a.csv': csvOf(cohort.map((row) => [...row, 'site'])) });
  await noteContents(ledger, [copy]);
  assert.ok((await budgetOf(t, ledger, copy)).spent > 0);
});

for (const order of ['slice', 'toReversed'])
  test(`copies that are noted before either has a budget share one (${order})`, async (t) => {
    const ledger = temporaryFolder(t);
    const paths = [cohort, cohort.map((row) => [...row, 'site'])].map((rows) =>
      saved(t, { 'a.csv': csvOf(rows) }),
    );
    for (const path of paths) {
      noteProtected(ledger, [path], guarantee);
      await noteContents(ledger, [path]);
    }
    const budgets = [];
    for (const path of paths[order]()) budgets.push(await budgetOf(t, ledger, path));
    for (const budget of budgets) budget.charge(2);
    for (const budget of budgets) assert.throws(() => budget.charge(1), { code: 'budget-spent' });
  });

test('a sketch holds few rows of long texts', async (t) => {
  const folder = saved(t, { 'a.csv': csvOf(Array(100).fill([1, 'word '.repeat(400)])) });
  const [{ rows }] = await tablesIn(join(folder, 'a.csv'), 1_000);
  assert.ok(rows.length < 10, `${rows.length}`);
});
