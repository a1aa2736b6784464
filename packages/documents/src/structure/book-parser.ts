/** TEI, DocBook, FictionBook and other prose in XML. */
import type { Parser } from 'htmlparser2';
import { markupParser } from '../content/markup-parser.ts';
import type { BlockBuilder } from './block-builder.ts';
import { subscript, superscript } from './formulas.ts';
import { comment, deleted, paragraph, type Role, rolesByName, skipped } from './role.ts';

const section = /^(div\d?|sect\d|sec|section|chapter|part|appendix|preface)$/;
const captioned = /^(table|figure|example|list|note|tip|warning|caution|important)$/;
const lineBreak: Role = { sign: '\n' };

const roles = rolesByName({
  'teiHeader binary indexterm': skipped,
  'p para simpara lg title head': paragraph,
  'hi emph emphasis strong b i em a ref link ulink name persName placeName foreign w pc c add': {},
  'command filename literal application option quote': {},
  lb: lineBreak,
  'list itemizedlist variablelist': { kind: 'list' },
  'orderedlist procedure': { kind: 'list', number: 1 },
  'item listitem step': { kind: 'item' },
  'table informaltable': { kind: 'table' },
  'cell entry td': { kind: 'cell' },
  th: { kind: 'cell', isHeader: true },
  'programlisting screen': { kind: 'code' },
  'note footnote': { kind: 'note' },
  'remark office:annotation w:comment': comment,
  'del strikethrough text:tracked-changes w:del w:delText': deleted,
  'sup superscript': superscript,
  'sub subscript': subscript,
});

/** An unknown element begins a line, unless it stands in the middle of text. */
export function bookParser(builder: BlockBuilder): Parser {
  const open: { readonly name: string; readonly level: number; hasText: boolean }[] = [];
  return markupParser(
    {
      onopentag(name, { role, cols, rows, morerows }) {
        const { name: parent = '', level = 0, hasText = false } = open.at(-1) ?? {};
        const isSection = section.test(name);
        const known = isSection || (name === 'note' && !hasText) ? paragraph : roles.get(name);
        open.push({ name, level: level + Number(isSection), hasText: false });
        if ((name === 'title' || name === 'head') && !captioned.test(parent))
          builder.open(hasText ? undefined : { kind: 'heading', level });
        else if (name === 'row' || name === 'tr')
          builder.open({ kind: 'row', isHeader: parent === 'thead' || role === 'label' });
        else if (known?.kind === 'cell')
          builder.open({ ...known, columns: Number(cols), rows: Number(rows ?? Number(morerows) + 1) });
        else builder.open(known ?? (hasText ? undefined : lineBreak));
      },
      ontext(text) {
        // Behind a declaration of entities stands its end.
        const element = open.at(-1);
        if (!element) return;
        builder.text(text);
        element.hasText ||= /\S/.test(text);
      },
      oncomment: (text) => builder.add(comment, text),
      onclosetag() {
        open.pop();
        builder.close();
      },
    },
    { xmlMode: true },
  );
}
