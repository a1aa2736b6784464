import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFiles, zipOf } from '../setting.ts';
import { outlineOf } from '../structure/outline.ts';
import { cell, paragraph, run, wordOf } from '../structure/samples.ts';

const documents = {
  'deleted cell.docx': wordOf(
    `<w:tbl><w:tr>${cell('Shown')}${cell('UNSEEN', '<w:cellDel/>')}</w:tr></w:tbl>`,
  ),
  'footnote without a reference.docx': wordOf(paragraph(run('Shown')), {
    'word/footnotes.xml': `<w:footnotes><w:footnote w:id="2">${paragraph(run('UNSEEN'))}</w:footnote></w:footnotes>`,
  }),
  'invisible field.odt': zipOf({
    mimetype: 'application/vnd.oasis.opendocument.text',
    'content.xml': '<text:p>Shown <text:variable-set text:display="none">UNSEEN</text:variable-set></text:p>',
  }),
  'moved text.rtf': String.raw`{\rtf1 Shown {\mvf UNSEEN}{\mvt\deleted UNSEEN}\par}`,
};

for (const [name, content] of Object.entries(documents))
  test(`${name}: the text is left out and reported, unless it is included`, async () => {
    const { blocks, found } = await outlineOf(name, content);
    assert.doesNotMatch(blocks.join(), /UNSEEN/);
    assert.match(blocks.join(), /Shown/);
    assert.match(found.join(), /^(deleted|hidden) text/);
    assert.match((await outlineOf(name, content, true)).blocks.join(), /UNSEEN/);
  });

test('MediaWiki: only the newest revision is read, in either order, and none in place of a deleted one', async () => {
  const revision = (year: number, text: string): string =>
    `<revision><timestamp>${year}-01-01T00:00:00Z</timestamp><comment>UNSEEN</comment>${text}</revision>`;
  const old = revision(2020, '<text>UNSEEN</text>');
  const pages = [revision(2022, '<text deleted="deleted"/>'), revision(2021, '<text>Shown</text>')]
    .flatMap((newest) => [old + newest, newest + old + old])
    .map((revisions) => `<page>${revisions}</page>`);
  const { blocks } = await outlineOf('a.xml', `<mediawiki>${pages.join('')}</mediawiki>`);
  assert.deepEqual(blocks, ['Shown', 'Shown']);
});

test("WhatsApp: Android's notes on deletions and edits are removed in other scripts", async (t) => {
  const lines = [
    'تم حذف هذه الرسالة',
    'لقد حذفت هذه الرسالة',
    'यह मैसेज डिलीट कर दिया गया है.',
    'आपने यह मैसेज डिलीट किया',
    'הודעה זו נמחקה',
    'מחקת את ההודעה הזו',
    'Shown <تم تعديل هذه الرسالة>',
    'Shown <Это сообщение изменено>',
  ].map((text) => `13.01.26, 18:30 - A: ${text}`);
  const files = { 'WhatsApp Chat.txt': lines.join('\n') };
  assert.deepEqual((await readFiles(t, files)).texts, ['Shown', 'Shown']);
  assert.equal((await readFiles(t, files, { include: ['*'] })).texts.length, lines.length);
});

test("Slack: a later day's log of edits and deletions adds no text", async (t) => {
  const sent = (ts: string, text: string) => ({ type: 'message', user: 'U1', ts, text });
  const previous = { text: 'UNSEEN' };
  const { texts } = await readFiles(t, {
    'users.json': '[]',
    'channels.json': '[]',
    'notes/2026-04-03.json': JSON.stringify([
      sent('1775200000.000001', 'Shown'),
      sent('1775200000.000002', 'UNSEEN'),
    ]),
    'notes/2026-04-04.json': JSON.stringify([
      {
        ...sent('1775300000.000001', 'Shown'),
        subtype: 'message_changed',
        original_ts: '1775200000.000001',
        previous,
      },
      {
        ...sent('1775300000.000002', ''),
        subtype: 'message_deleted',
        original_ts: '1775200000.000002',
        previous,
      },
    ]),
  });
  assert.deepEqual(texts, ['Shown']);
});
