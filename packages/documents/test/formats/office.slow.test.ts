import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MiB } from '@murmuration/base';
import { zipSync } from 'fflate';
import { mill, readAs, reasonFor, zipOf } from '../setting.ts';

const word = (body: string): string =>
  `<?xml version="1.0"?><w:document><w:body>${body}</w:body></w:document>`;

test('docx gives the text of paragraphs, without what was deleted', async (t) => {
  const document = word(
    `<w:p><w:pPr><w:tabs><w:tab w:val="left"/></w:tabs></w:pPr><w:r><w:t>Сама</w:t></w:r><w:r><w:t xml:space="preserve">ра &amp; </w:t><w:tab/><w:t>Δ</w:t></w:r></w:p>
     <w:p><w:del><w:r><w:delText>gone</w:delText></w:r></w:del><w:r><w:t>one</w:t><w:br/><w:t>two</w:t></w:r></w:p>
     <w:p><mc:AlternateContent><mc:Choice><w:r><w:t>box</w:t></w:r></mc:Choice><mc:Fallback><w:r><w:t>box</w:t></w:r></mc:Fallback></mc:AlternateContent><w:r><w:footnoteReference w:id="1"/></w:r></w:p>`,
  );
  assert.deepEqual(await readAs(t, 'letter', zipOf({ 'word/document.xml': document })), {
    format: 'Word',
    texts: ['Самара & \tΔ\n\none\ntwo\n\nbox\n'],
  });
  const notes =
    '<w:footnotes><w:footnote w:type="separator"><w:p/></w:footnote><w:footnote w:id="1"><w:p><w:r><w:t>note</w:t></w:r></w:p></w:footnote></w:footnotes>';
  const noted = zipOf({ 'word/footnotes.xml': notes, 'word/document2.xml': document });
  assert.match((await readAs(t, 'a.docx', noted)).texts.join(), /two\n\nbox\n\nnote\n$/);
  assert.equal(
    await reasonFor(t, 'a.docx', zipOf({ 'word/document.xml': word('') })),
    'a document without text',
  );
});

test('a document whose end is missing is damaged', async (t) => {
  const document = zipOf({ '[Content_Types].xml': '<Types/>', 'word/document.xml': word(mill.german) });
  assert.match(await reasonFor(t, 'a.docx', document.subarray(0, -100)), /^a damaged document/);
});

test('odt gives the text of paragraphs, with the spaces that it counts', async (t) => {
  const content = `<office:document-content><office:body><office:text>
    <text:tracked-changes><text:p>gone</text:p></text:tracked-changes>
    <text:h>${mill.arabic}</text:h><text:p>a<text:s text:c="3"/>b <text:span>c</text:span>
      d<text:line-break/>e</text:p></office:text></office:body></office:document-content>`;
  const mimetype = 'application/vnd.oasis.opendocument.text';
  const file = zipSync({
    mimetype: [Buffer.from(mimetype), { level: 0 }],
    'content.xml': Buffer.from(content),
  });
  assert.deepEqual(await readAs(t, 'letter.odt', file), {
    format: 'OpenDocument',
    texts: [`${mill.arabic}\na   b c d\ne\n`],
  });
});

const book = {
  mimetype: 'application/epub+zip',
  'META-INF/container.xml':
    '<container><rootfiles><rootfile full-path="OPS/book.opf"/></rootfiles></container>',
  'OPS/book.opf': `<package><manifest><item id="b" href="two%20b.xhtml"/><item id="a" href="one.xhtml"/>
    <item id="c" href="cover.xhtml"/></manifest>
    <spine><itemref idref="c" linear="no"/><itemref idref="a"/><itemref idref="b"/></spine></package>`,
  'OPS/cover.xhtml': '<html><body>cover</body></html>',
  'OPS/two b.xhtml': `<html><body><p>${mill.thai}</p></body></html>`,
  'OPS/one.xhtml': `<html><body><p>${mill.korean}</p></body></html>`,
};

test('epub gives the chapters in the order of the book', async (t) => {
  assert.deepEqual(await readAs(t, 'book.epub', zipOf(book)), {
    format: 'EPUB',
    texts: [`${mill.korean}\n${mill.thai}`],
  });
});

test('epub leaves out books that are protected', async (t) => {
  const encryption = '<encryption><enc:CipherReference URI="OPS/one.xhtml"/></encryption>';
  const file = zipOf({ ...book, 'META-INF/encryption.xml': encryption });
  assert.equal(await reasonFor(t, 'book.epub', file), 'a DRM-protected book');
});

test('documents of endless depth are left out, and a chapter is read once', async (t) => {
  const deep = zipOf({ 'word/document.xml': '<w:p>'.repeat(1_000_000) });
  assert.equal(await reasonFor(t, 'a.docx', deep), 'elements nested more than 4000 deep');
  const again = book['OPS/book.opf'].replace('</spine>', '<itemref idref="a"/></spine>');
  assert.deepEqual((await readAs(t, 'a.epub', zipOf({ ...book, 'OPS/book.opf': again }))).texts, [
    `${mill.korean}\n${mill.thai}`,
  ]);
});

test('zip files of other kinds, damaged ones and bombs are left out', async (t) => {
  assert.equal(
    await reasonFor(t, 'a.jar', zipOf({ 'a.txt': 'text' })),
    'an archive: extract it, or choose the .zip file itself',
  );
  assert.match(await reasonFor(t, 'a.xlsx', zipOf({ 'xl/workbook.xml': '<workbook/>' })), /^a spreadsheet: /);
  const bomb = zipSync({ 'word/document.xml': new Uint8Array(257 * MiB) });
  assert.match(await reasonFor(t, 'a.docx', bomb), /more than 268435456 bytes when unpacked/);
  // One that says that it is small ends where it said.
  const entry = Buffer.from(bomb).lastIndexOf('PK\x01\x02', undefined, 'latin1');
  const liar = Buffer.from(bomb);
  liar.writeUInt32LE(100, entry + 24);
  assert.match(await reasonFor(t, 'a.docx', liar), /without text|not readable/);
  assert.match(await reasonFor(t, 'a.docx', zipOf(book).subarray(0, 300)), /a damaged document/);
});
