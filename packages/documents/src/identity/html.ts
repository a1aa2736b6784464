import type { Parser } from 'htmlparser2';
import { markupParser } from '../content/markup-parser.ts';
import { Prose } from './prose.ts';

const hidden = new Set(
  'script style noscript template title textarea select svg math iframe object nav'.split(' '),
);
const paragraphs = new Set(
  'p h1 h2 h3 h4 h5 h6 blockquote pre ul ol dl table figure article section hr'.split(' '),
);
const lines = new Set(
  'br div li dt dd tr main header footer aside address form figcaption option'.split(' '),
);

/** A parser that writes down what a browser would show, without menus. */
export function releasedPageParser(prose: Prose): Parser {
  let hiddenDepth = 0;
  let verbatimDepth = 0;
  const separate = (name: string): void => {
    if (paragraphs.has(name)) prose.paragraph();
    else if (lines.has(name)) prose.line();
    else if (name === 'td' || name === 'th') prose.add(' ');
  };
  return markupParser({
    onopentag(name) {
      if (hidden.has(name)) hiddenDepth++;
      if (name === 'pre') verbatimDepth++;
      separate(name);
    },
    ontext(text) {
      if (hiddenDepth === 0) prose.add(text, verbatimDepth > 0);
    },
    onclosetag(name) {
      if (hidden.has(name)) hiddenDepth--;
      if (name === 'pre') verbatimDepth--;
      if (name !== 'br') separate(name);
    },
  });
}

export function releasedHtml(html: string): string {
  const prose = new Prose();
  releasedPageParser(prose).end(html);
  return prose.end();
}
