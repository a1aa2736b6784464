import { releasedSourceParser } from '../identity/released-text.ts';
import { releasedBookParser } from '../identity/xml.ts';
import { streamedText } from './block-texts.ts';
import { type Format, textFormat } from './format.ts';
import { xml } from './xml.ts';

/** An export is one text, and so one privacy unit, in which each page has its title. */
export const mediaWiki: Format = textFormat({
  name: 'MediaWiki',
  matches: ({ text }) => /^\s*(<\?xml[^>]*>\s*)?<mediawiki[\s>]/.test(text.beginning.slice(0, 200)),
  async *read(file, options) {
    const { wikiParser } = await import('../structure/wiki-parser.ts');
    const released = (await xml.matches(file, options)) ? releasedBookParser : releasedSourceParser;
    yield* streamedText(file.text, options, wikiParser, released);
  },
});
