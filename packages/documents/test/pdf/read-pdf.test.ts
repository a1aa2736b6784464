import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linesOf, pdfOf } from '../formats/pdf-files.ts';
import { fixture, outlineOf, textAt } from './setting.ts';

const fontOf = (name: string): string => `<</Type /Font /Subtype /Type1 /BaseFont /${name}>>`;

test('readPdf reads Hindi, Bengali, Tamil, Arabic, Japanese and Thai letter for letter', async () => {
  const written = [...String(fixture('scripts.html')).matchAll(/<p.*?>(.*?)<\/p>/g)];
  assert.equal(written.length, 6);
  assert.deepEqual(
    await outlineOf(fixture('scripts.pdf')),
    written.map(([, text]) => `paragraph: ${text}`),
  );
});

test('readPdf finds the headings, lists and rows of a printed web page', async () => {
  assert.deepEqual(await outlineOf(fixture('rules.pdf')), [
    'heading1: Workshop',
    'heading2: Kiln',
    'paragraph: Members must never do any of the following:',
    'item1: Open the kiln while the red lamp is still lit',
    'item2: 1. by hand',
    'item2: 2. with tongs',
    'item1: Fire wet clay',
    'paragraph: A firing costs 35 euros. The filter holds 10⁶ particles.',
    'heading2: Rooms',
    'row: Room: Darkroom; Rule: Knock first, and wait for an answer.; Guests: 15',
    'row: Room: Wood shop; Guests: 30',
    'paragraph: The tenant MARK1 MARK2 complained. MARK3',
    'paragraph: Close the door.',
    'struck-out text',
  ]);
});

test('readPdf joins a paragraph across a footnote, a page number, a running header and columns', async () => {
  const mark = '/F 6 Tf 4 Ts (2) Tj 0 Ts';
  const pages = [
    `BT /F 12 Tf 50 700 Td (The hall holds 40) Tj ${mark} /F 12 Tf ( people, and the care-) Tj ET BT 50 90 Td ${mark} /F 9 Tf (Seated.) Tj ET`,
    textAt(50, 700, 'taker opens it at nine on every') +
      textAt(50, 686, 'Monday and at ten on every other') +
      textAt(320, 700, 'day.'),
  ].map((body, page) => `${textAt(50, 770, 'House rules')}${body} ${textAt(300, 30, `${page + 7}`)}`);
  assert.deepEqual(await outlineOf(pdfOf(pages)), [
    'paragraph: The hall holds 40 people, and the caretaker opens it at nine on every Monday and at ten on every other day.',
    'paragraph: Seated.',
    'aside: House rules',
  ]);
});

test('readPdf keeps the hyphen of a compound', async () => {
  assert.deepEqual(await outlineOf(pdfOf([linesOf('An e-mail is answered by e-', 'mail.')])), [
    'paragraph: An e-mail is answered by e-mail.',
  ]);
});

test('readPdf keeps a typed asterisk', async () => {
  assert.deepEqual(await outlineOf(pdfOf([linesOf('- Clay*', '* Members only')])), [
    'item1: Clay*',
    'item1: * Members only',
  ]);
});

test('readPdf keeps a line that hangs below an item with it, unless it is a lead-in', async () => {
  const slideWith = (line: string): string =>
    pdfOf([textAt(50, 700, '- Clay') + textAt(60, 686, line) + textAt(50, 672, '- Glass')]);
  assert.deepEqual(await outlineOf(slideWith('Ask first')), ['item1: Clay\nAsk first', 'item1: Glass']);
  assert.deepEqual(await outlineOf(slideWith('Never:')), [
    'item1: Clay',
    'paragraph: Never:',
    'item1: Glass',
  ]);
});

test('readPdf takes a drawn bullet before code for an item', async () => {
  const font = fontOf('Courier /Encoding <</Differences [35 /filledbox]>>');
  const page =
    textAt(50, 700, 'Run these.') + textAt(50, 686, '# make', '/G 12') + textAt(50, 672, '# sync', '/G 12');
  assert.deepEqual(await outlineOf(pdfOf([page], font)), [
    'paragraph: Run these.',
    'item1: make',
    'item1: sync',
  ]);
});

test('readPdf drops a table of contents, and keeps a price list', async () => {
  const listOf = (...numbers: number[]): string =>
    linesOf(...numbers.map((number) => `Clay . . . . . . . ${number}`));
  assert.deepEqual(await outlineOf(pdfOf([listOf(1, 2, 2), listOf(3, 4, 6)])), [
    'aside: Clay … 3',
    'aside: Clay … 4',
    'aside: Clay … 6',
  ]);
});

test('readPdf knows headings and code by their font', async () => {
  const page = textAt(50, 700, 'make all', '/G 12') + textAt(50, 686, 'It takes an hour.');
  assert.equal((await outlineOf(pdfOf([page], fontOf('Courier'))))[0], 'code: make all');
  assert.equal((await outlineOf(pdfOf([page], fontOf('Times-Bold'))))[0], 'heading1: make all');
});

test('readPdf reads turned text, and actual text in a file without a cross-reference table', async () => {
  const page =
    'BT /F 12 Tf 0 1 -1 0 99 99 Tm (The ) Tj /Span <</ActualText (old)>> BDC (xyz) Tj EMC ( mill) Tj ET';
  assert.deepEqual(await outlineOf(pdfOf([page])), ['paragraph: The old mill']);
});

const name = textAt(80, 700, 'MARK');
const box = '79 696 38 15 re f';
const image = 'q 600 0 0 800 0 0 cm /Image Do Q';
const sentenceWith = (drawing: string, annotation?: string): string =>
  pdfOf([`${textAt(50, 700, 'Ask')} q ${drawing} Q ${textAt(120, 700, 'first.')}`], 'null', annotation);
const seen = ['paragraph: Ask MARK first.'];
const hidden = ['paragraph: Ask first.', 'hidden text'];
const blackedOut = ['paragraph: Ask […] first.', 'blacked-out text'];

for (const [what, file, expected] of [
  ['under a black box', sentenceWith(name + box), blackedOut],
  ['on a black box', sentenceWith(`${box} ${name}`), blackedOut],
  ['under a box and a watermark', sentenceWith(`${name} ${box} ${image}`), blackedOut],
  ['under a marker', sentenceWith(`${name} 12 w 84 704 m 112 704 l S`), blackedOut],
  [
    'under an annotation',
    sentenceWith(name, '<</Subtype /Square /Rect [78 695 118 712] /IC [0 0 0] /C [0 0 0]>>'),
    blackedOut,
  ],
  ['marked for redaction', sentenceWith(name, '<</Subtype /Redact /Rect [79 696 117 711]>>'), blackedOut],
  ['of a scan under a box', sentenceWith(`${image} 3 Tr ${name} ${box}`), blackedOut],
  ['under a white box', sentenceWith(`${name} 1 g ${box}`), hidden],
  ['in white', sentenceWith(`1 g ${name}`), hidden],
  ['that is not rendered', sentenceWith(`3 Tr ${name}`), hidden],
  ['that is transparent', sentenceWith(`/Clear gs ${name}`), hidden],
  ['that is clipped', sentenceWith(`0 0 9 9 re W n ${name}`), hidden],
  ['that is tiny', sentenceWith(textAt(80, 700, 'MARK', '/F 0.5')), hidden],
  ['in a hidden layer', sentenceWith(`/OC /Off BDC ${name} EMC`), hidden],
  ['in white on black', sentenceWith(`${box} 1 g ${name}`), seen],
  ['in white on an image', sentenceWith(`${image} 1 g ${name}`), seen],
  ['that is highlighted', sentenceWith(`${name} /Half gs 1 1 0 rg ${box}`), seen],
  [
    'under a highlight annotation',
    sentenceWith(
      name,
      '<</Subtype /Highlight /Rect [79 696 117 711] /QuadPoints [79 711 117 711 79 696 117 696] /C [1 1 0]>>',
    ),
    seen,
  ],
  ['in a frame', sentenceWith(`${name} 78 695 40 17 re ${box}*`), seen],
  ['of OCR above a scan', sentenceWith(`${image} 3 Tr ${name}`), seen],
  ['of OCR below a scan', sentenceWith(`3 Tr ${name} ${image}`), seen],
] as const)
  test(`readPdf ${expected === seen ? 'keeps' : 'leaves out'} text ${what}`, async () => {
    assert.deepEqual(await outlineOf(file), expected);
    assert.equal((await outlineOf(file, true))[0], seen[0]);
  });
