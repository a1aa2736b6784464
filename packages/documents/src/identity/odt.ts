import { parseXml } from '../content/markup-parser.ts';
import { Prose } from './prose.ts';

const paragraphs = new Set(['text:p', 'text:h']);
const hidden = new Set(['text:tracked-changes', 'office:annotation', 'text:note-citation']);
/** A file may ask for any number of spaces in a few letters. */
const spacesMax = 100;

export function releasedOdt(xml: string): string {
  const prose = new Prose();
  let depth = 0;
  let hiddenDepth = 0;
  const add = (text: string, isVerbatim = false): void => {
    if (depth > 0 && hiddenDepth === 0) prose.add(text, isVerbatim);
  };
  parseXml(xml, {
    onopentag(name, attributes) {
      if (paragraphs.has(name)) {
        depth++;
        prose.line();
      } else if (hidden.has(name)) hiddenDepth++;
      else if (name === 'text:s')
        add(' '.repeat(Math.min(Math.max(Number(attributes['text:c'] ?? 1) || 1, 1), spacesMax)), true);
      else if (name === 'text:tab') add('\t', true);
      else if (name === 'text:line-break') prose.line();
    },
    ontext: (text) => add(text),
    onclosetag(name) {
      if (paragraphs.has(name)) {
        depth--;
        prose.line();
      } else if (hidden.has(name)) hiddenDepth--;
    },
  });
  return prose.end();
}
