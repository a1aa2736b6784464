/**
 * The elements of a list in JSON, which may be longer than memory. Only quotation marks, brackets and commas are looked
 * at, to find where an element ends; `JSON.parse` reads it. stream-json took 7 times as long, and it stops at the first
 * broken record, and at Python's `NaN`.
 */
import { markupDepthMax, rowCharactersMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';

const sign = /["[\]{},]/g;

/** Where the string ends that begins at `start`, or -1. A quotation mark behind a backslash belongs to it. */
function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end >= 0; end = text.indexOf('"', end + 1)) {
    let before = end - 1;
    while (text[before] === '\\') before--;
    if ((end - before) % 2 === 1) return end;
  }
  return -1;
}

interface Cut {
  readonly elements: readonly string[];
  /** From the beginning of the next element on. */
  readonly rest: string;
  /** How far the rest was looked at. */
  readonly at: number;
  /** Of brackets that are open there; -1 behind the list. */
  readonly depth: number;
}

function cutElements({ rest: text, at: from, depth: open }: Omit<Cut, 'elements'>): Cut {
  const elements: string[] = [];
  let [start, at, depth] = [0, from, open];
  while (depth >= 0) {
    sign.lastIndex = at;
    const found = sign.exec(text);
    const [what = '', index] = [found?.[0], found?.index ?? text.length];
    const end = what === '"' ? endOfString(text, index) : index;
    if (!found || end < 0) {
      at = index;
      break;
    }
    at = end + 1;
    if (what === '[' || what === '{') depth++;
    if (depth > markupDepthMax) throw new LeftOut(`lists nested more than ${markupDepthMax} deep`);
    if (what === ']' || what === '}') depth--;
    if (depth < 0 || (depth === 0 && what === ',')) {
      elements.push(text.slice(start, index));
      start = at;
    }
  }
  return { elements, rest: text.slice(start), at: at - start, depth };
}

/**
 * The elements as JSON each, some at a time, of text that begins with a bracket. Where the file is cut off, the last
 * one is not at its end. Throws `LeftOut` for one without end, and where something follows the list.
 */
export async function* elementsIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let isOpen = false;
  let wanted = 0;
  let cut: Cut = { elements: [], rest: '', at: 0, depth: 0 };
  for await (const chunk of chunks) {
    const text = cut.rest + decoder.decode(chunk, { stream: true });
    cut = { ...cut, rest: isOpen ? text : text.replace(/^\s*\[/, '') };
    isOpen ||= cut.rest !== text;
    if (!isOpen || cut.rest.length < wanted) continue;
    cut = cutElements(cut);
    yield cut.elements;
    if (cut.rest.length > rowCharactersMax)
      throw new LeftOut(`a record of more than ${rowCharactersMax} characters`);
    if (cut.depth < 0 && cut.rest.trim() !== '') break;
    wanted = 2 * cut.rest.length;
  }
  const { elements, rest, depth } = cutElements(cut);
  if (depth < 0 && rest.trim() !== '') throw new LeftOut('invalid JSON: unexpected content after the list');
  yield [...elements, rest];
}
