import { releasedDocx } from '../identity/docx.ts';
import { blocksOfWord } from '../structure/word-blocks.ts';
import { wholeText } from './block-texts.ts';
import type { Format } from './format.ts';
import { namesInZip, readZip } from './zip-files.ts';

/** Some programs count the parts. */
const document = /^word\/document\d*\.xml$/;
const notes = /^word\/(foot|end)notes\d*\.xml$/;
const comments = /^word\/comments\d*\.xml$/;
const styles = /^word\/(styles|numbering)\d*\.xml$/;

export const docx: Format = {
  name: 'Word',
  matches: async (file) => (await namesInZip(file)).some((name) => document.test(name)),
  async *read(file, options) {
    const files = await readZip(file, (name) =>
      [document, notes, comments, styles].some((part) => part.test(name)),
    );
    const parts = (...wanted: readonly RegExp[]): string[] =>
      wanted.flatMap((part) => Array.from(files).flatMap(([name, xml]) => (part.test(name) ? xml : [])));
    const blocks = blocksOfWord(
      { bodies: parts(document), notes: parts(notes, comments), styles: parts(styles) },
      options.findings,
    );
    yield wholeText(blocks, options, () => releasedDocx(parts(document, notes)));
  },
};
