/** One small file of each format that a peer trains on. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { parquetWriteBuffer } from 'hyparquet-writer';
import { cjkPdfOf } from '../../packages/documents/test/formats/pdf-files.ts';
import { jsonLinesOf, mill, zipOf } from '../../packages/documents/test/setting.ts';
import { sheetOf, workbookOf } from '../../packages/documents/test/translations/samples.ts';

type Files = Readonly<Record<string, string | Uint8Array>>;

export function writeFiles(folder: string, files: Files): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
}

/** Each file has a text of its own, since duplicates are left out. */
const textOf = (format: string): string => `The miller keeps his notes as ${format}, and nobody knows why.`;
const chatOf = (app: string) =>
  [
    { name: 'Ada', date: '2025-05-01T10:00:00', text: `Why do you write by ${app}?` },
    { name: 'Ben', date: '2025-05-01T10:01:00', text: textOf(app) },
  ] as const;

const drawing = `BT /F 12 Tf 50 700 Td (${textOf('PDF')}) Tj ET`;
const pdf = `%PDF-1.4
1 0 obj <</Type /Catalog /Pages 2 0 R>> endobj
2 0 obj <</Type /Pages /Kids [4 0 R] /Count 1>> endobj
3 0 obj <</Type /Font /Subtype /Type1 /BaseFont /Helvetica>> endobj
4 0 obj <</Type /Page /Parent 2 0 R /MediaBox [0 0 600 800] /Contents 5 0 R /Resources <</Font <</F 3 0 R>>>>>> endobj
5 0 obj <</Length ${drawing.length}>> stream\n${drawing}\nendstream endobj
trailer <</Root 1 0 R>>
%%EOF
`;

/** The speaker to learn from is Ben. Plain text comes in a legacy encoding, and with each compression. */
export const documents: Files = {
  'latin.txt': Buffer.from(mill.french, 'latin1'),
  'a.srt': `1\n00:00:01,000 --> 00:00:04,000\n${textOf('subtitles')}\n`,
  'a.xlsx': workbookOf(sheetOf([['text'], [textOf('Excel')]])),
  'a.tmx': `<tmx version="1.4"><body><tu><tuv xml:lang="en"><seg>The mill is old.</seg></tuv><tuv xml:lang="de"><seg>Die Mühle ist alt.</seg></tuv></tu></body></tmx>`,
  'deu.txt': 'The wheel turns.\tDas Rad dreht sich.\tCC-BY 2.0 (France) Attribution: tatoeba.org #1\n',
  'corpus.en': 'The river is cold.\n',
  'corpus.de': 'Der Fluss ist kalt.\n',
  'packed.txt.gz': gzipSync(textOf('gzip')),
  'packed.txt.zst': zstdCompressSync(textOf('zstd')),
  'a.docx': zipOf({
    'word/document.xml': `<w:document><w:body><w:p><w:r><w:t>${textOf('Word')}</w:t></w:r></w:p></w:body></w:document>`,
  }),
  'a.pptx': zipOf({
    'ppt/presentation.xml': '<p:sldId r:id="a"/>',
    'ppt/_rels/presentation.xml.rels': '<Relationship Id="a" Target="slides/a.xml"/>',
    'ppt/slides/a.xml': `<p:sld><a:p><a:r><a:t>${textOf('PowerPoint')}</a:t></a:r></a:p></p:sld>`,
  }),
  'wiki.xml': `<mediawiki><page><title>Mill</title><text>${textOf('MediaWiki')}</text></page></mediawiki>`,
  'a.odt': zipOf({
    mimetype: 'application/vnd.oasis.opendocument.text',
    'content.xml': `<office:body><office:text><text:p>${textOf('ODT')}</text:p></office:text></office:body>`,
  }),
  'a.epub': zipOf({
    mimetype: 'application/epub+zip',
    'META-INF/container.xml':
      '<container><rootfiles><rootfile full-path="book.opf"/></rootfiles></container>',
    'book.opf':
      '<package><manifest><item id="a" href="a.xhtml"/></manifest><spine><itemref idref="a"/></spine></package>',
    'a.xhtml': `<html><body><p>${textOf('EPUB')}</p></body></html>`,
  }),
  'a.pdf': pdf,
  'japanese.pdf': cjkPdfOf(mill.japanese.trim(), 'UniJIS-UCS2-H', 'Japan1'),
  'lz4.parquet': readFileSync(
    new URL('../../packages/documents/test/formats/fixtures/lz4.parquet', import.meta.url),
  ),
  'a.parquet': new Uint8Array(
    parquetWriteBuffer({ columnData: [{ name: 'text', data: [textOf('Parquet')], type: 'STRING' }] }),
  ),
  'a.rtf': `{\\rtf1\\ansi ${textOf('RTF')}\\par}`,
  'a.html': `<!DOCTYPE html><html><body><p>${textOf('HTML')}</p></body></html>`,
  'a.xml': `<?xml version="1.0"?><TEI><text><body><p>${textOf('TEI')}</p></body></text></TEI>`,
  'a.eml': `X-Gmail-Labels: Sent\nFrom: Anna <anna@example.org>\nSubject: The mill\nMIME-Version: 1.0\n\n${textOf('mail')}\n`,
  'a.ipynb': JSON.stringify({ cells: [{ cell_type: 'markdown', source: [textOf('Jupyter')] }], nbformat: 4 }),
  'a.jsonl': jsonLinesOf([{ text: textOf('JSON lines') }, { text: textOf('more JSON lines') }]),
  'a.json': JSON.stringify([{ text: textOf('JSON') }], null, 1),
  'a.csv': `id,text\n1,"${textOf('CSV')}"\n`,
  'telegram.json': JSON.stringify({
    name: 'Mill',
    type: 'private_group',
    messages: chatOf('Telegram').map(({ name, date, text }, id) => ({
      id,
      type: 'message',
      date,
      from: name,
      from_id: `user${id}`,
      text,
    })),
  }),
  'discord.json': JSON.stringify({
    guild: { name: 'Mill' },
    channel: { name: 'general' },
    messages: chatOf('Discord').map(({ name, date, text }) => ({
      type: 'Default',
      timestamp: `${date}+00:00`,
      content: text,
      author: { name },
    })),
  }),
  'slack.zip': zipOf({
    'users.json': JSON.stringify(
      chatOf('Slack').map(({ name }) => ({ id: name, profile: { real_name: name } })),
    ),
    'channels.json': '[{"name": "general"}]',
    'general/2025-05-01.json': JSON.stringify(
      chatOf('Slack').map(({ name, date, text }) => ({
        type: 'message',
        user: name,
        text,
        ts: `${Date.parse(date) / 1_000}.000100`,
      })),
    ),
  }),
  'WhatsApp Chat.txt': chatOf('WhatsApp')
    .map(({ name, text }, minute) => `01/05/2025, 10:0${minute} - ${name}: ${text}\n`)
    .join(''),
};

const samples = 20;
const side = 32;
const noise = (length: number): Uint8Array => Uint8Array.from({ length }, (_, at) => (at * at) % 251);

function npy(type: string, shape: readonly number[], values: Float32Array | BigInt64Array): Buffer {
  const header = `${`{'descr': '${type}', 'fortran_order': False, 'shape': (${shape},), }`.padEnd(117)}\n`;
  const start = Buffer.from(`\x93NUMPY\x01\x00${String.fromCharCode(header.length)}\x00${header}`, 'latin1');
  return Buffer.concat([start, new Uint8Array(values.buffer)]);
}

function idx(sizes: readonly number[], values: Uint8Array): Buffer {
  return Buffer.from([0, 0, 8, sizes.length, ...sizes.flatMap((size) => [0, 0, 0, size]), ...values]);
}

const scene = (name: string): Buffer =>
  readFileSync(new URL(`../../packages/datasets/test/images/fixtures/${name}`, import.meta.url));
const labels = Uint8Array.from({ length: samples }, (_, sample) => sample % 5);

/** Folders of 20 samples for a classifier of 32 × 32 images into 5 classes. */
export const imageFolders: Readonly<Record<string, Files>> = {
  arrays: {
    'image.npy': npy('<f4', [samples, 3, side, side], Float32Array.from(noise(samples * 3 * side * side))),
    'targets.npy': npy('<i8', [samples], BigInt64Array.from(labels, BigInt)),
  },
  'JPEG and PNG files': Object.fromEntries(
    [...labels].map((label, sample) => {
      const name = sample % 2 === 0 ? 'scene.jpg' : 'scene.png';
      return [`${label}/${sample}-${name}`, scene(name)];
    }),
  ),
  'IDX files': {
    'train-images-idx3-ubyte': idx([samples, side, side], noise(samples * side * side)),
    'train-labels-idx1-ubyte': idx([samples], labels),
  },
};
