/** Books and articles in XML, such as TEI, DocBook and FictionBook. Settings and data are learned as they are. */
import type { Parser } from 'htmlparser2';
import { proseShareMin } from '../../defaults.ts';
import { LeftOut } from '../../errors.ts';
import type { Format } from './format.ts';
import { markupParser, proseIn } from './markup-parser.ts';
import { Prose } from './prose.ts';

const hidden = new Set(['teiHeader', 'binary']);
const paragraphs = new Set('p para head title div lg section chapter'.split(' '));
const withinLines = new Set(
  'hi emph emphasis strong b i em a ref link name persName placeName foreign note w pc c'.split(' '),
);

/** Nobody says which elements begin a line: here those that stand beside others, and not in the middle of text. */
function bookParser(prose: Prose): Parser {
  /** Whether there is text in each open element, apart from that of the elements in it. */
  const hasText: boolean[] = [];
  let hiddenDepth = 0;
  return markupParser(
    {
      onopentag(name) {
        if (hidden.has(name)) hiddenDepth++;
        if (paragraphs.has(name)) prose.paragraph();
        else if (name === 'lb' || !(hasText.at(-1) || withinLines.has(name))) prose.line();
        hasText.push(false);
      },
      ontext(text) {
        // Behind a declaration of entities stands its end.
        if (hiddenDepth > 0 || hasText.length === 0) return;
        prose.add(text);
        if (text.trim() !== '') hasText[hasText.length - 1] = true;
      },
      onclosetag(name) {
        hasText.pop();
        if (hidden.has(name)) hiddenDepth--;
        if (paragraphs.has(name)) prose.paragraph();
      },
    },
    { xmlMode: true },
  );
}

/** Whether much of it is sentences. */
function isProse(beginning: string): boolean {
  const pieces = beginning.replace(/<[^>]*>/g, '\n').match(/\p{L}+(,? \p{L}+){3}.*/gu) ?? [];
  return pieces.join('').length > proseShareMin * beginning.length;
}

export const xml: Format = {
  name: 'XML',
  matches: ({ text }) =>
    text !== undefined &&
    /^\s*<(\?xml|TEI|book|article)[\s>]/.test(text.beginning.slice(0, 200)) &&
    isProse(text.beginning),
  read({ text }) {
    if (!text) throw new LeftOut('no text');
    const prose = new Prose();
    return proseIn(text, bookParser(prose), prose);
  },
};
