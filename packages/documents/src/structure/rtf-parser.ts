/**
 * Rich text: groups in braces, control words that begin with a backslash, and bytes in the code page of a font. The
 * specification is Microsoft's, version 1.9.1.
 */
import { isUtf8 } from 'node:buffer';
import iconv from 'iconv-lite';
import { markupDepthMax } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { charsets, destinations, signs, token } from '../identity/rtf.ts';

/** What a group inherits: its destination, and the values of control words. A change makes a new one. */
export interface RtfState {
  readonly destination: string;
  readonly letters: Readonly<Record<string, number>>;
  readonly paragraph: Readonly<Record<string, number>>;
  /** Bytes after a Unicode character that repeat it for old programs. */
  readonly repeated: number;
}

interface RtfHandler {
  text(text: string, state: RtfState): void;
  control(word: string, value: number, state: RtfState): void;
}

const wordsOf = (words: string): ReadonlySet<string> => new Set(words.split(' '));
const ofLetters = wordsOf('f b v deleted mvf strike striked super sub');
const ofParagraphs = wordsOf('s intbl outlinelevel ls ilvl');
const read = wordsOf('fonttbl stylesheet footnote annotation listtext pntext');
const unread = wordsOf('xe tc nonesttables');
const breaks = wordsOf('par sect page cell row \n \r');

function after(state: RtfState, word: string, value: number, isOptional: boolean): RtfState {
  if (state.destination === 'unread') return state;
  if (read.has(word)) return { ...state, destination: word };
  if (isOptional || destinations.has(word) || unread.has(word)) return { ...state, destination: 'unread' };
  if (word === 'plain') return { ...state, letters: {} };
  if (word === 'pard') return { ...state, paragraph: {} };
  if (word === 'uc') return { ...state, repeated: Math.min(Math.max(value, 0), 8) };
  if (word === 'nosupersub') return { ...state, letters: { ...state.letters, super: 0, sub: 0 } };
  if (ofLetters.has(word)) return { ...state, letters: { ...state.letters, [word]: value } };
  return ofParagraphs.has(word) ? { ...state, paragraph: { ...state.paragraph, [word]: value } } : state;
}

export function parseRtf(source: string, handler: RtfHandler): void {
  const outer: RtfState[] = [];
  const fonts = new Map<number | undefined, string | undefined>();
  let state: RtfState = { destination: 'body', letters: {}, paragraph: {}, repeated: 1 };
  let page = 'cp1252';
  let bytes = '';
  let toSkip = 0;
  let previous = '';

  // Scripts fill templates with unescaped UTF-8.
  const hasUtf8 = /[\x80-\xff]/.test(source) && isUtf8(Buffer.from(source, 'latin1'));
  const decoded = (text: Buffer, encoding: string): string =>
    iconv.decode(text, hasUtf8 && isUtf8(text) ? 'utf8' : encoding);

  function flush(): void {
    if (bytes && state.destination !== 'unread')
      handler.text(decoded(Buffer.from(bytes, 'latin1'), fonts.get(state.letters.f) ?? page), state);
    bytes = '';
  }

  function control(word: string, value: number): void {
    state = after(state, word, value, previous === '*');
    previous = word;
    toSkip = word === 'u' ? state.repeated : 0;
    if (state.destination === 'unread') return;
    if (word === 'ansicpg' && iconv.encodingExists(`cp${value}`)) page = `cp${value}`;
    else if (word === 'mac') page = 'macintosh';
    else if (word === 'fcharset') fonts.set(state.letters.f, charsets[value]);
    else if (word === 'u') handler.text(String.fromCharCode(value & 0xffff), state);
    else if (breaks.has(word))
      handler.control(word === 'cell' || word === 'row' ? word : 'par', value, state);
    else if (Object.hasOwn(signs, word)) handler.text(signs[word] as string, state);
    else handler.control(word, value, state);
  }

  const tokens = new RegExp(token);
  for (let found = tokens.exec(source); found; found = tokens.exec(source)) {
    const [, word, value, hex, sign, brace, text] = found;
    const escaped = sign && '\\{}'.includes(sign) ? sign : undefined;
    const more = hex ? String.fromCharCode(Number.parseInt(hex, 16)) : (text ?? escaped);
    const name = word ?? sign;
    if (more) {
      bytes += more.slice(toSkip);
      toSkip = Math.max(toSkip - more.length, 0);
    } else if (word === 'bin') tokens.lastIndex += Math.max(Number(value ?? 0), 0);
    else if (name) {
      flush();
      control(name, Number(value ?? 1));
    } else if (brace) {
      flush();
      toSkip = 0;
      if (brace === '}') state = outer.pop() ?? state;
      else if (outer.push(state) > markupDepthMax)
        throw new LeftOut(`groups nested more than ${markupDepthMax} deep`);
    }
  }
  flush();
}
