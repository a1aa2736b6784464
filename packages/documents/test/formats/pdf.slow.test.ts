import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryFolder } from '../../../../test/temporary-folder.ts';
import { readTexts } from '../../src/read-texts.ts';
import { TextMarker } from '../../src/units/text-marker.ts';
import { MemoryTaker } from '../memory-taker.ts';
import { fixture } from '../pdf/setting.ts';
import { mill, readAs, readFiles, reasonFor } from '../setting.ts';
import { cjkPdfOf, linesOf, pdfOf } from './pdf-files.ts';

test('pdf gives the paragraphs of all pages, and joins words that a line end cuts', async (t) => {
  const file = Buffer.from(
    pdfOf([linesOf('Le vieux mou-', 'lin \xe9tait vide.'), linesOf('Page 2')]),
    'latin1',
  );
  assert.deepEqual(await readAs(t, 'book', file), {
    format: 'PDF',
    texts: ['Le vieux moulin était vide.\n\nPage 2\n'],
  });
});

test('pdf reads the next file after one that was given up', async (t) => {
  const path = join(temporaryFolder(t), 'long.pdf');
  writeFileSync(path, pdfOf(Array.from({ length: 3_000 }, (_, index) => linesOf(`Long ${index}`))));
  const signal = AbortSignal.timeout(50);
  await assert.rejects(readTexts([path], new MemoryTaker(), { signal }), { name: 'TimeoutError' });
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
    assert.deepEqual((await readAs(t, 'a.pdf', mixed)).texts, [`${text}\nThe mill\n`]);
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

test('pdf leaves out blacked-out text, and names its page', async (t) => {
  const { texts, report } = await readFiles(t, { 'a.pdf': fixture('blacked-out.pdf') });
  assert.deepEqual(texts, ['The complaint was made by […] in the spring.\n']);
  assert.deepEqual(
    report.findings?.map(({ what, where, isLeftOut }) => [what, where, isLeftOut]),
    [['blacked-out text', 'page 1', true]],
  );
});

test('pdf leaves out garbled pages, and no others', async (t) => {
  const font =
    '<</Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding <</Differences [105 /uniE001]>>>>';
  const garbled = linesOf('The kiln').replace('/F', '/G');
  const { report, texts } = await readFiles(t, {
    'a.pdf': pdfOf([linesOf('The mill'), garbled], font),
    'b.pdf': fixture('scripts.pdf'),
  });
  assert.equal(report.warnings?.length, 1);
  assert.match(String(report.warnings), /a\.pdf: garbled text/);
  assert.deepEqual(
    report.findings.map(({ what, where, isLeftOut }) => [what, where, isLeftOut]),
    [['garbled text', 'page 2', true]],
  );
  assert.equal(texts[0], 'The mill\n');
  assert.match(await reasonFor(t, 'c.pdf', pdfOf([garbled], font)), /^only garbled text/);
});

test('pdf keeps the marks that released versions gave', async (t) => {
  const path = join(temporaryFolder(t), 'a.pdf');
  for (const [file, mark] of [
    [fixture('blacked-out.pdf'), '75d01c5d0feee996'],
    [fixture('rules.pdf'), '243e5865bfc92621'],
    [fixture('scripts.pdf'), 'f2936c8c90dd27e6'],
    [pdfOf([linesOf('An e-mail is an e-'), linesOf('mail.')]), 'de29502ab34958b8'],
  ] as const) {
    writeFileSync(path, file);
    const [taker, marker] = [new MemoryTaker(), new TextMarker(undefined)];
    await readTexts([path], taker, { units: {} });
    assert.equal(
      taker.pieces
        .map((piece) => marker.take(piece))
        .at(-1)
        ?.content.toString('hex', 0, 8),
      mark,
    );
  }
});
