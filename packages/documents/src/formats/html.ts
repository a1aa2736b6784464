import { releasedPageParser } from '../identity/html.ts';
import { withBoilerplateAside } from '../structure/boilerplate.ts';
import { htmlParser } from '../structure/html-parser.ts';
import { streamedText } from './block-texts.ts';
import { type Format, textFormat } from './format.ts';

const comments = /<!--[\s\S]*?-->/g;

export const html: Format = textFormat({
  name: 'HTML',
  matches: ({ text, extension }) => {
    const head = text.beginning.slice(0, 4_000).replace(comments, '').trimStart();
    const isPage = /^(<\?xml[^>]*>\s*)?<(!doctype html|html[\s>])/i.test(head);
    return isPage || (/^\.x?html?$/.test(extension) && /<[a-z!/]/i.test(head));
  },
  read({ text }, options) {
    return streamedText(
      text,
      options,
      (builder) => htmlParser(builder, { isTitled: true }),
      releasedPageParser,
      withBoilerplateAside,
    );
  },
});
