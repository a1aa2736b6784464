import type { Parser } from 'htmlparser2';
import { markupParser } from '../content/markup-parser.ts';
import type { Prose } from './prose.ts';

const hidden = new Set(['teiHeader', 'binary']);
const paragraphs = new Set('p para head title div lg section chapter'.split(' '));
const withinLines = new Set(
  'hi emph emphasis strong b i em a ref link name persName placeName foreign note w pc c'.split(' '),
);

/** Nobody says which elements begin a line: here those that stand beside others, and not in the middle of text. */
export function releasedBookParser(prose: Prose): Parser {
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
