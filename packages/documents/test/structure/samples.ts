/** One invented document in each format. Their marks are recorded, so they must not change. */
import { zipOf } from '../setting.ts';

export const run = (text: string, properties = ''): string =>
  `<w:r><w:rPr>${properties}</w:rPr><w:t>${text}</w:t></w:r>`;
export const paragraph = (runs: string, properties = ''): string =>
  `<w:p><w:pPr>${properties}</w:pPr>${runs}</w:p>`;
export const cell = (text: string, properties = ''): string =>
  `<w:tc><w:tcPr>${properties}</w:tcPr>${paragraph(run(text))}</w:tc>`;
export const wordOf = (body: string, parts: Record<string, string> = {}): Uint8Array =>
  zipOf({ 'word/document.xml': `<w:document><w:body>${body}</w:body></w:document>`, ...parts });

const prices = [
  ['Room', 'Members', 'Guests'],
  ['Studio', '12', '20'],
  ['Darkroom', '', '15'],
];
const rows = (before: string, cellOf: (text: string) => string, after: string): string =>
  prices.map((row) => before + row.map((text) => cellOf(text)).join('') + after).join('');

const page = `<h2>Winter 2025</h2><p>The deposit is <del>20</del><ins>35</ins> euros.</p>
<p>It holds 10<sup>6</sup><sup><a href="#n">2</a></sup> beads.<span class="draft"> SECRET</span></p>
<ol><li>Kilns<ul><li>Gas</li></ul></li><li>Lathes</li></ol>
<table>${rows('<tr>', (text) => `<td>${text}</td>`, '</tr>')}</table><!-- SECRET --><p>Of glass.</p>`;
const css = '.draft { display: none }';
const listed = (level: number): string => `<w:numPr><w:ilvl w:val="${level}"/><w:numId w:val="1"/></w:numPr>`;

export const wikiOf = (
  ...pages: readonly (readonly [title: string, ns: number, ...revisions: string[]])[]
): string => {
  const revision = (text: string): string =>
    `<revision><contributor><username>Editor</username></contributor><text>${text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</text></revision>`;
  const all = pages.map(
    ([title, ns, ...texts]) =>
      `<page><title>${title}</title><ns>${ns}</ns>${texts.map(revision).join('')}</page>`,
  );
  return `<mediawiki>${all.join('\n')}</mediawiki>`;
};

export const mailOf = (body: string, type = 'plain', subject = 'Re: Hire'): string =>
  `From: a@example.org\nSubject: ${subject}\nMIME-Version: 1.0\nContent-Type: text/${type}\n\n${body}\n`;

export const samples: Readonly<Record<string, string | Uint8Array>> = {
  'a.html': `<html><title>Hire</title><style>${css}</style>${page}</html>`,
  'a.eml': mailOf(`<style>${css}</style>${page}`, 'html'),
  'a.epub': zipOf({
    'META-INF/container.xml': '<container><rootfile full-path="a.opf"/></container>',
    'a.opf': '<package><dc:title>Hire</dc:title><item id="a" href="a.xhtml"/><itemref idref="a"/></package>',
    'a.css': css,
    'a.xhtml': `<html><title>a.xhtml</title>${page}</html>`,
  }),
  'a.docx': wordOf(
    [
      paragraph(run('Hire'), '<w:pStyle w:val="Title"/>'),
      paragraph(run('Winter 2025 1'), '<w:pStyle w:val="TOC2"/>'),
      paragraph(run('Winter 2025'), '<w:pStyle w:val="berschrift2"/>'),
      paragraph(
        run('The deposit is ') + run('20', '<w:strike/>') + run('35 euros.', '<w:strike w:val="0"/>'),
      ),
      paragraph(
        `${run('It holds 10')}${run('6', '<w:vertAlign w:val="superscript"/>')}<w:r><w:footnoteReference w:id="2"/></w:r>${run(' beads.')}${run('SECRET', '<w:rStyle w:val="Draft"/>')}`,
      ),
      paragraph(run('Kilns'), listed(0)),
      paragraph(run('Gas'), listed(1)),
      paragraph(run('Lathes'), listed(0)),
      `<w:tbl>${rows('<w:tr>', cell, '</w:tr>')}</w:tbl>`,
    ].join(''),
    {
      'word/styles.xml': `<w:styles><w:style w:styleId="berschrift2"><w:name w:val="heading 2"/></w:style>
        <w:style w:styleId="Hidden"><w:rPr><w:vanish/></w:rPr></w:style>
        <w:style w:styleId="Draft"><w:basedOn w:val="Hidden"/></w:style></w:styles>`,
      'word/numbering.xml': `<w:numbering><w:abstractNum w:abstractNumId="7">
        <w:lvl w:ilvl="0"><w:numFmt w:val="decimal"/></w:lvl><w:lvl w:ilvl="1"><w:numFmt w:val="bullet"/></w:lvl>
        </w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="7"/></w:num></w:numbering>`,
      'word/footnotes.xml': `<w:footnotes><w:footnote w:id="2">${paragraph(run('Of glass.'))}</w:footnote></w:footnotes>`,
      'word/comments.xml': `<w:comments><w:comment w:id="0">${paragraph(run('SECRET'))}</w:comment></w:comments>`,
    },
  ),
  'a.odt': zipOf({
    mimetype: 'application/vnd.oasis.opendocument.text',
    'styles.xml': `<office:styles><style:style style:name="Title"/>
      <style:style style:name="Hidden"><style:text-properties text:display="none"/></style:style></office:styles>`,
    'content.xml': `<office:document-content><office:automatic-styles>
      <style:style style:name="T1"><style:text-properties style:text-line-through-style="solid"/></style:style>
      <style:style style:name="T2"><style:text-properties style:text-position="super 58%"/></style:style>
      <style:style style:name="T3" style:parent-style-name="Hidden"/>
      <text:list-style style:name="L1"><text:list-level-style-number text:level="1" style:num-format="1"/></text:list-style>
      </office:automatic-styles><text:p text:style-name="Title">Hire</text:p><text:h text:outline-level="2">Winter 2025</text:h>
      <text:p>The deposit is <text:span text:style-name="T1">20</text:span>35 euros.</text:p>
      <text:p>SECRET<text:hidden-paragraph text:is-hidden="true"/></text:p>
      <text:p>It holds 10<text:span text:style-name="T2">6</text:span><text:note><text:note-citation>2</text:note-citation>
      <text:note-body><text:p>Of glass.</text:p></text:note-body></text:note> beads.<text:span text:style-name="T3">SECRET</text:span></text:p>
      <text:list text:style-name="L1"><text:list-item><text:p>Kilns</text:p><text:list><text:list-item><text:p>Gas</text:p></text:list-item>
      </text:list></text:list-item><text:list-item><text:p>La<office:annotation><text:p>SECRET</text:p></office:annotation>thes</text:p></text:list-item></text:list>
      <table:table>${rows('<table:table-row>', (text) => `<table:table-cell><text:p>${text}</text:p></table:table-cell>`, '</table:table-row>')}</table:table>
      </office:document-content>`,
  }),
  'a.rtf': String.raw`{\rtf1{\stylesheet{\s1\b Title;}}\pard\s1 Hire\par\pard\outlinelevel1 Winter 2025\par
\pard The deposit is {\strike 20}{\deleted 30}35 euros.\par It holds 10\super 6\nosupersub{\*\footnote\pard Of glass.} beads.\v SECRET\v0\par
{\listtext 1.\tab}\ls1 Kilns\par{\listtext\'b7\tab}\ilvl1 Gas\par{\listtext 2.\tab}\ilvl0 Lathes{\*\annotation SECRET}\par
${rows('\\trowd\\cellx1\\cellx2\\cellx3\\pard\\intbl ', (text) => `${text}\\cell `, '\\row')}}`,
  'wiki.xml': wikiOf([
    'Hire',
    0,
    `== Winter 2025 ==
The [[Key deposit|deposit]] is <s>20</s>'''35''' euros.

It holds 10<sup>6</sup><ref>A book</ref> [[bead]]s.<span style="display:none">SECRET</span>
# Kilns
#* Gas
# Lathes
{| class="wikitable"
! Room !! Members !! Guests
|-
| Studio || align="right" | 12 || 20
|-
| Darkroom
|
| 15
|}<!-- SECRET -->
Of glass.[[Category:Rooms]]`,
  ]),
};

const sentences = 'The old mill by the river stood empty for many years. '.repeat(9);

/** Released versions read these in other ways. */
export const otherSamples: Readonly<Record<string, string>> = {
  'book.xml': `<book><title>Mills</title><para>${sentences}<remark>Check.</remark></para></book>`,
  'declared-wiki.xml': `<?xml version="1.0"?>${wikiOf(['Mill', 0, sentences], ['Talk:Mill', 1, 'Is it?'])}`,
  inbox: ['Yes.\n\n> Friday?', 'No.\n>From here on']
    .map((body) => `From a Mon Dec 21 15:30:00 2026\n${mailOf(body)}\n`)
    .join(''),
  // The first part is all hidden and ends between a letter and its accent.
  'long.html': `<html><p hidden> ${'e\u0301'.repeat(750_000)}</p><p>Shown.</p>`,
};
