import { parseXml } from '../content/markup-parser.ts';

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

export const releasedDocx = (parts: readonly string[]): string =>
  parts
    .map(textOfDocument)
    .filter((text) => text.trim() !== '')
    .join('\n');
