import assert from 'node:assert/strict';
import { test } from 'node:test';
import { zipOf } from '../setting.ts';
import { outlineOf } from './outline.ts';
import { cell, mailOf, paragraph, run, samples, wikiOf, wordOf } from './samples.ts';

for (const [name, content] of Object.entries(samples)) {
  test(`${name} is read as written, and its hidden text is named`, async () => {
    const { blocks, found } = await outlineOf(name, content);
    assert.deepEqual(blocks, [
      'heading0 Hire',
      'heading2 Winter 2025',
      'The deposit is 35 euros.',
      'It holds 10⁶ beads.',
      'item1 1. Kilns',
      'item2 Gas',
      'item1 2. Lathes',
      'row Room: Studio; Members: 12; Guests: 20',
      'row Room: Darkroom; Guests: 15',
      'Of glass.',
    ]);
    assert.deepEqual(
      [...new Set(found.map((finding) => finding.split(',')[0]))],
      ['deleted text', 'hidden text', 'comment'],
    );
  });

  test(`${name} keeps its hidden text where it is included on purpose`, async () => {
    const { blocks } = await outlineOf(name, content, true);
    assert.match(blocks.join('\n'), /is \[deleted: 20.*\]35 euros.*beads\. ?SECRET.*\nSECRET/s);
  });
}

test('Word equations are written within their line', async () => {
  const part = (name: string, text: string): string => `<m:${name}><m:r><m:t>${text}</m:t></m:r></m:${name}>`;
  const equations = {
    '5+2h': '<m:r><m:t>5+2h</m:t></m:r>',
    '((a+b)/2)': `<m:f>${part('num', 'a+b')}${part('den', '2')}</m:f>`,
    'x^(k+1)': `<m:sSup>${part('e', 'x')}${part('sup', 'k+1')}</m:sSup>`,
    '³√8': `<m:rad>${part('deg', '3')}${part('e', '8')}</m:rad>`,
    '∑₁ⁿ i': `<m:nary><m:naryPr><m:chr m:val="∑"/></m:naryPr>${part('sub', '1')}${part('sup', 'n')}${part('e', 'i')}</m:nary>`,
    '(a|b)': `<m:d>${part('e', 'a')}${part('e', 'b')}</m:d>`,
  };
  const body = Object.values(equations).map((math) =>
    paragraph(`${run('It is ')}<m:oMath>${math}</m:oMath>${run(' euros.')}`),
  );
  assert.deepEqual(
    (await outlineOf('a.docx', wordOf(body.join('')))).blocks,
    Object.keys(equations).map((text) => `It is ${text} euros.`),
  );
});

test('Word tables repeat merged cells, and name those that span columns', async () => {
  const table = `<w:tbl><w:tr><w:trPr><w:tblHeader/></w:trPr>${cell('Room')}${cell('Day')}${cell('Night')}</w:tr>
    <w:tr>${cell('Hall', '<w:vMerge w:val="restart"/>')}${cell('free', '<w:gridSpan w:val="2"/>')}</w:tr>
    <w:tr>${cell('', '<w:vMerge/>')}${cell('')}${cell('cold')}</w:tr></w:tbl>`;
  assert.deepEqual((await outlineOf('a.docx', wordOf(table))).blocks, [
    'row Room: Hall; Day, Night: free',
    'row Room: Hall; Night: cold',
  ]);
});

test('Word hides a footnote with its mark, and no text for its earlier format', async () => {
  const body =
    paragraph(
      run('Shown.', '<w:rPrChange><w:rPr><w:vanish/></w:rPr></w:rPrChange>'),
      '<w:rPr><w:vanish/></w:rPr>',
    ) + paragraph('<w:r><w:rPr><w:vanish/></w:rPr><w:t>SECRET</w:t><w:footnoteReference w:id="1"/></w:r>');
  const notes = { 'word/footnotes.xml': `<w:footnote w:id="1">${paragraph(run('SECRET'))}</w:footnote>` };
  assert.deepEqual(await outlineOf('a.docx', wordOf(body, notes)), {
    blocks: ['Shown.'],
    found: ['hidden text, paragraph 2'],
  });
});

test('PowerPoint gives the shown slides in their order, each under its title', async () => {
  const line = (text: string, level = 0): string =>
    `<a:p><a:pPr lvl="${level}"/><a:r><a:t>${text}</a:t></a:r></a:p>`;
  const shape = (placeholder: string, lines: string): string =>
    `<p:sp><p:nvSpPr><p:nvPr><p:ph ${placeholder}/></p:nvPr></p:nvSpPr><p:txBody>${lines}</p:txBody></p:sp>`;
  const row = (...texts: string[]): string =>
    `<a:tr>${texts.map((text) => `<a:tc><a:txBody>${line(text)}</a:txBody><a:tcPr/></a:tc>`).join('')}</a:tr>`;
  const slides = zipOf({
    'ppt/presentation.xml': [3, 2, 1].map((id) => `<p:sldId r:id="r${id}"/>`).join(''),
    'ppt/_rels/presentation.xml.rels': [1, 2, 3]
      .map((id) => `<Relationship Id="r${id}" Target="slides/slide${id}.xml"/>`)
      .join(''),
    'ppt/slides/slide1.xml': `<p:sld><a:tbl><a:tblPr firstRow="1"/><a:tblGrid/>${row('Room', 'Key')}${row('Hall', 'red')}</a:tbl></p:sld>`,
    'ppt/slides/slide2.xml': `<p:sld show="0">${shape('type="title"', line('SECRET'))}</p:sld>`,
    'ppt/slides/slide3.xml': `<p:sld>${shape('idx="1"', line('Kilns') + line('Gas', 1))}${shape('type="title"', line('Tools'))}${shape('type="sldNum"', line('1'))}</p:sld>`,
    'ppt/slides/_rels/slide3.xml.rels':
      '<Relationship Type="relationships/notesSlide" Target="../notesSlides/a.xml"/>',
    'ppt/notesSlides/a.xml': `<p:notes>${shape('type="body"', line('SECRET'))}</p:notes>`,
  });
  assert.deepEqual(await outlineOf('a.pptx', slides), {
    blocks: ['heading1 Tools', 'item1 Kilns', 'item2 Gas', 'heading1 Slide 3', 'row Room: Hall; Key: red'],
    found: ['speaker notes, slide 1', 'hidden slide, slide 2'],
  });
});

test('mail leaves out quoted mail as mail programs write it', async () => {
  for (const mail of [
    mailOf('Fine.\n\n> SECRET\n> SECRET'),
    mailOf('Fine.\n\nOn Mon, 21 Dec 2026 at 15:30, B <\nb@example.org> wrote:\n\n> SECRET'),
    mailOf('Fine.\n\n-----Original Message-----\nSECRET'),
    mailOf('Fine.\n\n________\nVon: B\nGesendet: Montag\nBetreff: Hire\n\nSECRET'),
    mailOf('<p>Fine.<blockquote type="cite">SECRET</blockquote>', 'html'),
    mailOf('<p>Fine.<hr><b>From:</b> B<br><b>Subject:</b> Hire<p>SECRET', 'html'),
  ])
    assert.deepEqual(
      await outlineOf('a.eml', mail),
      { blocks: ['heading0 Hire', 'Fine.'], found: ['quoted mail, paragraph 2'] },
      mail,
    );
});

test('mail keeps answers below quotations, joins wrapped lines and finds lists', async () => {
  const line = 'The lathe arrives on Friday, so that everybody who wants to help must';
  const { blocks } = await outlineOf(
    'a.eml',
    mailOf(`> When?\n${line}\nbring:\n- gloves\n  - thick\n\n-- \nThe desk`),
  );
  assert.deepEqual(blocks, [
    'heading0 Hire',
    `${line} bring:`,
    'item1 gloves',
    'item2 thick',
    'aside The desk',
  ]);
});

test('mail keeps a lead-in with an address', async () => {
  const { blocks } = await outlineOf('a.eml', mailOf('Send to <b@example.org>:\n- keys'));
  assert.deepEqual(blocks, ['heading0 Hire', 'Send to <b@example.org>:', 'item1 keys']);
});

test('MediaWiki gives the last revision of content pages, without markup', async () => {
  const text = `{{Infobox building|floor_count=<s>2</s>3|owner=[[Town|the town]]}}[[File:A.png|thumb|A [[mill]]]]
It is {{convert|12|m}} high.{{citation needed}} See [https://example.org the map] or <nowiki>[[this]]</nowiki>。

{{Caution|Never touch the wheel while it turns.}}`;
  const wiki = wikiOf(
    ['Mill', 0, 'Old.', text],
    ['Talk:Mill', 1, 'Is it?'],
    ['Mills', 0, '#REDIRECT [[Mill]]'],
  );
  assert.deepEqual((await outlineOf('a.xml', wiki)).blocks, [
    'heading0 Mill',
    'row floor count: 3',
    'row owner: the town',
    'It is 12 m high. See the map or [[this]]。',
    'Never touch the wheel while it turns.',
  ]);
});

test('DocBook gives sections, lists and notes', async () => {
  const text = 'The old mill by the river stood empty for many long years';
  const book = `<book><title>Mills</title><chapter><title>Old</title><para>${text}<footnote><para>Or so they all say.</para></footnote>.</para>
    <orderedlist><listitem><para>Wheel</para></listitem></orderedlist></chapter></book>`;
  assert.deepEqual((await outlineOf('a.xml', book)).blocks, [
    'heading0 Mills',
    'heading1 Old',
    `${text}.`,
    'item1 1. Wheel',
    'Or so they all say.',
  ]);
});
