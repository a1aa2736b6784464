import { type Format, textFormat } from './format.ts';
import { tidyLines } from './tidy-lines.ts';

/** Every text that no other format takes: notes, source code, Markdown, which is learned with its signs. */
export const plainText: Format = textFormat({
  name: 'text',
  // PostScript is a program that draws pages.
  matches: ({ text }) => !text.beginning.startsWith('%!PS'),
  async *read({ text, extension }) {
    for await (const bytes of tidyLines(text.chunks(), /^\.(md|markdown)$/.test(extension)))
      yield { bytes, isContinued: true };
  },
});
