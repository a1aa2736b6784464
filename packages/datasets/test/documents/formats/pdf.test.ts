import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readTexts } from '../../../src/documents/read-texts.ts';
import { temporaryFolder } from '../../setting.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { mill, readAs, readFiles, reasonFor } from '../setting.ts';
import { cjkPdfOf, linesOf, pdfOf } from './pdf-files.ts';

test('pdf gives the lines of all pages, and joins words that a line end cuts', async (t) => {
  const file = Buffer.from(
    pdfOf([linesOf('Le vieux mou-', 'lin \xe9tait vide.'), linesOf('Page 2')]),
    'latin1',
  );
  assert.deepEqual(await readAs(t, 'book', file), {
    format: 'PDF',
    texts: ['Le vieux moulin était vide.\nPage 2\n'],
  });
});

test('pdf reads the next file after one that was given up', async (t) => {
  const path = join(temporaryFolder(t), 'long.pdf');
  writeFileSync(path, pdfOf(Array.from({ length: 300 }, (_, index) => linesOf(`Long ${index}`))));
  const enough = new AbortController();
  const taker = new MemoryTaker();
  taker.take = () => enough.abort();
  await assert.rejects(readTexts([path], taker, enough), { name: 'AbortError' });
  assert.deepEqual((await readAs(t, 'next.pdf', pdfOf([linesOf('Next')]))).texts, ['Next\n']);
});

test('pdf says why there is no text', async (t) => {
  assert.match(await reasonFor(t, 'scan.pdf', pdfOf(['0 0 100 100 re f'])), /^scanned pages/);
  assert.match(await reasonFor(t, 'part.pdf', '%PDF-1.4\n1 0 obj <<'), /^not readable: /);
});

test('pdf reads fonts with a predefined CMap, alone and beside others', async (t) => {
  for (const [text, cmap, ordering] of [
    [mill.japanese, 'UniJIS-UCS2-H', 'Japan1'],
    [mill.chinese, 'UniGB-UCS2-H', 'GB1'],
    ['방앗간\n', 'UniKS-UCS2-H', 'Korea1'],
  ] as const) {
    assert.deepEqual((await readAs(t, 'a.pdf', cjkPdfOf(text.trim(), cmap, ordering))).texts, [text]);
    const mixed = cjkPdfOf(text.trim(), cmap, ordering, linesOf('The mill'));
    assert.deepEqual((await readAs(t, 'a.pdf', mixed)).texts, [`${text}The mill\n`]);
  }
});

test('pdf gets no guess of an encoding, unlike a text with the same bytes', async (t) => {
  const pdf = pdfOf([linesOf('The mill')]).replace('\n', '\n%\x93\x8c\x8b\x9e ReportLab\n');
  const { report } = await readFiles(t, {
    'a.pdf': Buffer.from(pdf, 'latin1'),
    'b.txt': Buffer.from(pdf.replace('%PDF-', ''), 'latin1'),
  });
  assert.equal(report.files, 2);
  assert.deepEqual(
    report.guesses.map(({ path }) => path.slice(-5)),
    ['b.txt'],
  );
});
