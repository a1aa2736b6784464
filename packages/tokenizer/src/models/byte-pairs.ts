import { letterOfByte, toByteLetters } from '../byte-letters.ts';
import { Joints } from './joints.ts';
import { SymbolMerger } from './merge-symbols.ts';
import { Merges } from './merges.ts';
import type { Model } from './model.ts';
import { cacheWords } from './word-cache.ts';

export interface BytePairSettings {
  readonly vocab: Readonly<Record<string, number>>;
  readonly merges: readonly (string | readonly [string, string])[];
  readonly unk_token?: string | null;
  readonly continuing_subword_prefix?: string | null;
  readonly end_of_word_suffix?: string | null;
  readonly fuse_unk?: boolean;
  readonly byte_fallback?: boolean;
  readonly ignore_merges?: boolean;
}

/**
 * Byte-pair encoding (Sennrich et al. 2016, arXiv:1508.07909).
 *
 * @param isOfBytes Words are text, and symbols its bytes in UTF-8. Otherwise symbols are characters.
 */
export function createBytePairModel(settings: BytePairSettings, isOfBytes: boolean): Model {
  const ids = new Map<string, number>();
  for (const text of Object.keys(settings.vocab)) ids.set(text, settings.vocab[text] as number);
  const merger = new SymbolMerger(readMerges(settings, ids));
  const { addSymbols, areApart } = isOfBytes
    ? symbolsOfBytes(ids, merger)
    : symbolsOfCharacters(settings, ids, merger);
  const merge: Model = (text, from, to, tokens) => {
    addSymbols(text, from, to);
    merger.finish(tokens);
  };
  const encodePart = cacheWords(merge);
  const encodeWhole = settings.ignore_merges
    ? cacheWords((text, from, to, tokens) => {
        const before = tokens.length;
        merge(text, from, to, tokens);
        // A single token is the word.
        if (tokens.length === before + 1) return;
        const word = text.slice(from, to);
        const whole = ids.get(isOfBytes ? toByteLetters(word) : word);
        if (whole === undefined) return;
        tokens.length = before;
        tokens.push(whole);
      })
    : encodePart;
  if (!areApart) return encodeWhole;

  const joints = new Joints(ids.keys(), isOfBytes);
  return (text, from, to, tokens) => {
    let start = from;
    for (let at = from + 1; at < to; at++)
      if (!joints.has(text.charCodeAt(at - 1), text.charCodeAt(at))) {
        encodePart(text, start, at, tokens);
        start = at;
      }
    (start === from ? encodeWhole : encodePart)(text, start, to, tokens);
  };
}

function readMerges(settings: BytePairSettings, ids: ReadonlyMap<string, number>): Merges {
  const prefix = settings.continuing_subword_prefix?.length ?? 0;
  const merges = new Merges(settings.merges.length);
  const idOf = (token: string): number => {
    const id = ids.get(token);
    if (id === undefined) throw new Error(`the merge token ${JSON.stringify(token)} is not in vocab`);
    return id;
  };
  for (const [rank, merge] of settings.merges.entries()) {
    const space = typeof merge === 'string' ? merge.indexOf(' ') : 0;
    const [left, right] = typeof merge === 'string' ? [merge.slice(0, space), merge.slice(space + 1)] : merge;
    merges.add(idOf(left), idOf(right), rank, idOf(left + right.slice(prefix)));
  }
  return merges;
}

interface Symbols {
  addSymbols(text: string, from: number, to: number): void;
  /** Whether the symbols of a character do not depend on those beside it. */
  readonly areApart: boolean;
}

/** Bytes that are no tokens vanish, as in `tokenizers`. */
function symbolsOfBytes(ids: ReadonlyMap<string, number>, merger: SymbolMerger): Symbols {
  const missing = -1;
  const symbols = Int32Array.from(letterOfByte, (letter) => ids.get(letter) ?? missing);
  const isWhole = !symbols.includes(missing);
  const push = (byte: number): void => {
    const symbol = symbols[byte] as number;
    if (isWhole || symbol !== missing) merger.push(symbol);
  };
  const addSymbols = (text: string, from: number, to: number): void => {
    merger.begin(3 * (to - from));
    for (let at = from; at < to; at++) {
      const unit = text.charCodeAt(at);
      if (unit < 0x80) push(unit);
      else if (unit < 0x800) {
        push(0xc0 | (unit >> 6));
        push(0x80 | (unit & 0x3f));
      } else if (unit >= 0xd800 && unit < 0xdc00) {
        const point = text.codePointAt(at++) as number;
        push(0xf0 | (point >> 18));
        push(0x80 | ((point >> 12) & 0x3f));
        push(0x80 | ((point >> 6) & 0x3f));
        push(0x80 | (point & 0x3f));
      } else {
        push(0xe0 | (unit >> 12));
        push(0x80 | ((unit >> 6) & 0x3f));
        push(0x80 | (unit & 0x3f));
      }
    }
  };
  return { addSymbols, areApart: isWhole };
}

function symbolsOfCharacters(
  settings: BytePairSettings,
  ids: ReadonlyMap<string, number>,
  merger: SymbolMerger,
): Symbols {
  const prefix = settings.continuing_subword_prefix ?? '';
  const suffix = settings.end_of_word_suffix ?? '';
  const unknown = settings.unk_token == null ? undefined : ids.get(settings.unk_token);
  const bytesOf = settings.byte_fallback ? createByteTokens(ids) : () => undefined;

  const addSymbols = (text: string, from: number, to: number): void => {
    merger.begin(Math.max(4, prefix.length + suffix.length + 1) * 3 * (to - from));
    let hasUnknown = false;
    const finishUnknown = (): void => {
      if (hasUnknown) merger.push(unknown as number);
      hasUnknown = false;
    };
    for (let at = from; at < to;) {
      const character = String.fromCodePoint(text.codePointAt(at) as number);
      const next = at + character.length;
      const symbol = (at === from ? '' : prefix) + character + (next === to ? suffix : '');
      at = next;
      const id = ids.get(symbol);
      if (id !== undefined) {
        finishUnknown();
        merger.push(id);
        continue;
      }
      const bytes = bytesOf(symbol);
      if (bytes) for (const byte of bytes) merger.push(byte);
      else if (unknown !== undefined) {
        if (!settings.fuse_unk) finishUnknown();
        hasUnknown = true;
      }
    }
    finishUnknown();
  };
  const isAlwaysKnown = settings.byte_fallback === true && !listByteTokens(ids).includes(undefined);
  return { addSymbols, areApart: isAlwaysKnown && prefix === '' && suffix === '' };
}

/** The tokens `<0x00>` to `<0xFF>`, as far as there are some. */
const listByteTokens = (ids: ReadonlyMap<string, number>): readonly (number | undefined)[] =>
  Array.from({ length: 256 }, (_, byte) =>
    ids.get(`<0x${byte.toString(16).toUpperCase().padStart(2, '0')}>`),
  );

/** What has the tokens of a text's bytes, if there are all of them. */
export function createByteTokens(
  ids: ReadonlyMap<string, number>,
): (text: string) => readonly number[] | undefined {
  const tokens = listByteTokens(ids);
  return (text) => {
    const found = Array.from(new TextEncoder().encode(text), (byte) => tokens[byte]);
    return found.includes(undefined) ? undefined : (found as number[]);
  };
}
