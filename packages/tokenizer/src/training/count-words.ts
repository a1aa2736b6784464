import { pieceBytesMax, wordPartLetters } from './defaults.ts';
import { wordPattern } from './pattern.ts';

/** The words of a text, and how often each occurs. */
export type WordCounts = ReadonlyMap<string, number>;

export interface CountingLimits {
  readonly sampledBytesMax: number;
  readonly wordLettersMax: number;
}

export interface CountedTexts {
  readonly counts: WordCounts;
  /** Of all texts. */
  readonly bytes: number;
  /** Of those that the counts stand for. */
  readonly sampledBytes: number;
}

/**
 * Counts the words of texts. When a limit is reached, all counts are halved, and half as many pieces of text are
 * counted from there on. So the counts are those of an even sample, however long the texts are.
 */
export function countWords(texts: Iterable<Uint8Array | string>, limits: CountingLimits): CountedTexts {
  const counts = new Map<string, number>();
  const decoder = new TextDecoder();
  const pattern = new RegExp(wordPattern, 'gu');
  let bytes = 0;
  let pieces = 0;
  let stride = 1;
  let sampledBytes = 0;
  let letters = 0;
  const count = (word: string): void => {
    const known = counts.get(word);
    counts.set(known === undefined ? copyOf(word) : word, (known ?? 0) + 1);
    if (known === undefined) letters += word.length;
  };
  for (const piece of cutTexts(texts)) {
    bytes += piece.length;
    pieces += 1;
    if (pieces % stride !== 0) continue;
    sampledBytes += piece.length;
    for (const [word] of decoder.decode(piece).matchAll(pattern)) {
      if (word.length <= wordPartLetters) count(word);
      else for (const part of cutWord(word)) count(part);
    }
    while (sampledBytes > limits.sampledBytesMax || letters > limits.wordLettersMax) {
      halve(counts);
      letters = counts.keys().reduce((sum, word) => sum + word.length, 0);
      sampledBytes /= 2;
      stride *= 2;
    }
  }
  return { counts, bytes, sampledBytes };
}

function* cutTexts(texts: Iterable<Uint8Array | string>): Generator<Uint8Array> {
  for (const text of texts) {
    const bytes = typeof text === 'string' ? new TextEncoder().encode(text) : text;
    for (let start = 0; start < bytes.length;) {
      let end = start + pieceBytesMax;
      while (isWithinCharacter(bytes[end])) end += 1;
      yield bytes.subarray(start, end);
      start = end;
    }
  }
}

const isWithinCharacter = (byte = 0): boolean => byte >= 0x80 && byte < 0xc0;

function* cutWord(word: string): Generator<string> {
  const letters = [...word];
  for (let at = 0; at < letters.length; at += wordPartLetters) {
    yield letters.slice(at, at + wordPartLetters).join('');
  }
}

/** A part of a string keeps the whole one in memory; this does not. */
const copyOf = (word: string): string => new TextDecoder().decode(new TextEncoder().encode(word));

/** Every second half is rounded up, so that rare words keep their share. */
function halve(counts: Map<string, number>): void {
  let rest = 0;
  for (const [word, count] of counts) {
    const doubled = count + rest;
    rest = doubled % 2;
    if (doubled < 2) counts.delete(word);
    else counts.set(word, (doubled - rest) / 2);
  }
}
