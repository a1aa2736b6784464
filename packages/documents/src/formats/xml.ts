/** Books and articles in XML, such as TEI, DocBook and FictionBook. Settings and data are learned as they are. */

import { proseShareMin } from '../defaults.ts';
import { releasedBookParser } from '../identity/xml.ts';
import { bookParser } from '../structure/book-parser.ts';
import { streamedText } from './block-texts.ts';
import { type Format, textFormat } from './format.ts';

/** Whether much of it is sentences. */
function isProse(beginning: string): boolean {
  const pieces = beginning.replace(/<[^>]*>/g, '\n').match(/\p{L}+(,? \p{L}+){3}.*/gu) ?? [];
  return pieces.join('').length > proseShareMin * beginning.length;
}

export const xml: Format = textFormat({
  name: 'XML',
  matches: ({ text }) =>
    /^\s*<(\?xml|TEI|book|article)[\s>]/.test(text.beginning.slice(0, 200)) && isProse(text.beginning),
  read({ text }, options) {
    return streamedText(text, options, bookParser, releasedBookParser);
  },
});
