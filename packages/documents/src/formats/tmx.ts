/** Translation memories (TMX 1.1 to 1.4b): each `tu` is a record with one `tuv` for each language. */

import { markupParser } from '../content/markup-parser.ts';
import { rowCharactersMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import type { TextContent } from '../source/source-file.ts';
import { type Format, textFormat } from './format.ts';
import { type FileRecord, textsOfRecords } from './records.ts';
import type { RowCheck } from './row-check.ts';

/** These enclose the formatting codes of the original document. */
const codes = new Set(['bpt', 'ept', 'it', 'ph', 'ut']);

async function* recordsIn(text: TextContent, rows: RowCheck): AsyncGenerator<readonly FileRecord[]> {
  const records: FileRecord[] = [];
  let sentences = new Map<string, string>();
  let [language, isInSegment, codeDepth, isCutOff, openCharacters] = ['', false, 0, false, 0];
  const parser = markupParser(
    {
      onopentag(name, attributes) {
        if (name === 'tu') sentences = new Map();
        else if (name === 'tuv') language = (attributes['xml:lang'] ?? attributes.lang ?? '').toLowerCase();
        // Of several variants in one language, the first counts.
        else if (name === 'seg') isInSegment = language !== '' && !sentences.has(language);
        else if (codes.has(name)) codeDepth++;
      },
      ontext(more) {
        if (isInSegment && codeDepth === 0) sentences.set(language, (sentences.get(language) ?? '') + more);
      },
      onclosetag(name) {
        if (name === 'seg') isInSegment = false;
        else if (codes.has(name)) codeDepth--;
        if (name !== 'tu') return;
        if (isCutOff) return rows.bad('the last translation unit is cut off');
        rows.good();
        openCharacters = 0;
        const tidied = [...sentences].map(([code, text]) => [code, text.replace(/[ \t\n]+/g, ' ')]);
        records.push({ translation: Object.fromEntries(tidied) });
      },
    },
    { xmlMode: true },
  );
  const decoder = new TextDecoder();
  for await (const chunk of text.chunks()) {
    openCharacters += chunk.length;
    parser.write(decoder.decode(chunk, { stream: true }));
    if (openCharacters > rowCharactersMax) throw new LeftOut('an unclosed tag or comment');
    yield records.splice(0);
  }
  isCutOff = true;
  parser.end();
}

export const tmx: Format = textFormat({
  name: 'TMX',
  matches: ({ text }, options) =>
    !options.isAsReleased &&
    /^\s*</.test(text.beginning) &&
    /<[a-z]+/i.exec(text.beginning.slice(0, 2_000).replace(/<!--.*?-->/gs, ''))?.[0] === '<tmx',
  read({ text }, options) {
    // Named fields are meant for the tables beside it.
    const unnamed = { ...options, field: undefined, promptField: undefined, answerField: undefined };
    return textsOfRecords(recordsIn(text, options.rows), unnamed);
  },
});
