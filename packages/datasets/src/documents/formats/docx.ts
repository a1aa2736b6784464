import { LeftOut } from '../../errors.ts';
import type { Format } from './format.ts';
import { parseXml } from './markup-parser.ts';
import { namesInZip, readZip } from './zip-files.ts';

/** Some programs count the parts. */
const document = /^word\/document\d*\.xml$/;
/** They come after the text, as at the end of a book. */
const notes = /^word\/(foot|end)notes\d*\.xml$/;
/** What was moved away, and the older form of what is there already. */
const hidden = new Set(['w:moveFrom', 'mc:Fallback']);
const signs: Readonly<Record<string, string>> = {
  'w:tab': '\t',
  'w:br': '\n',
  'w:cr': '\n',
  'w:noBreakHyphen': '\u2011',
};

/** Word marks text as such; everything else says how it looks, or was deleted. */
function textOfDocument(xml: string): string {
  const pieces: string[] = [];
  let hiddenDepth = 0;
  let inText = false;
  let inRun = 0;
  parseXml(xml, {
    onopentag(name) {
      if (hidden.has(name)) hiddenDepth++;
      if (name === 'w:r') inRun++;
      inText = name === 'w:t';
      const sign = signs[name];
      if (sign !== undefined && hiddenDepth === 0 && inRun > 0) pieces.push(sign);
    },
    ontext(text) {
      if (inText && hiddenDepth === 0) pieces.push(text);
    },
    onclosetag(name) {
      if (hidden.has(name)) hiddenDepth--;
      if (name === 'w:r') inRun--;
      if (name === 'w:p' && hiddenDepth === 0) pieces.push('\n');
      inText = false;
    },
  });
  return pieces.join('');
}

export const docx: Format = {
  name: 'Word',
  matches: async (file) => (await namesInZip(file)).some((name) => document.test(name)),
  async read(file) {
    const files = await readZip(file, (name) => document.test(name) || notes.test(name));
    const texts = [document, notes]
      .flatMap((part) => Array.from(files).filter(([name]) => part.test(name)))
      .map(([, xml]) => textOfDocument(xml))
      .filter((text) => text.trim() !== '');
    if (texts.length === 0) throw new LeftOut('a document without text');
    return texts.join('\n');
  },
};
