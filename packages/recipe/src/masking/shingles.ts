/** Tokens as shingles and sentences, with hashes that ignore case, punctuation, line breaks and tokenization. */
import type { Tokenizer } from '@murmuration/tokenizer';
import { shingle } from './defaults.ts';
import { unlearned } from './token-stream.ts';

/** Of one token. `hash` is a polynomial of its letters, and `power` shifts an earlier hash past them. */
export interface Spelling {
  readonly text: string;
  readonly letters: number;
  readonly hash: number;
  readonly power: number;
}

/** `undefined` stands for a token that is no text, or is not predicted. No shingle crosses it. */
export type Spelled = readonly (Spelling | undefined)[];

export type Range = readonly [start: number, end: number];

const radix = 0x9e3779b1;

export const extendHash = (hash: number, value: number): number => (Math.imul(hash, radix) + value) | 0;

/** A number in [0, 1) that depends on all bits of a hash. */
export const drawOf = (hash: number): number => (Math.imul(hash ^ (hash >>> 15), radix) >>> 0) / 2 ** 32;

function weightOf(letter: string): number {
  if (/\p{N}/u.test(letter)) return shingle.digit;
  return letter >= '\u2e80' ? shingle.ideograph : 1;
}

function spellingOf(text: string, token: number): Spelling {
  if (text.includes('\ufffd')) return { text, letters: shingle.byte, hash: token, power: radix };
  const letters: readonly string[] = text.toLowerCase().match(/[\p{L}\p{M}\p{N}]/gu) ?? [];
  return {
    text,
    letters: letters.reduce((sum, letter) => sum + weightOf(letter), 0),
    hash: letters.reduce((hash, letter) => extendHash(hash, letter.codePointAt(0) as number), 0),
    power: letters.reduce((power) => extendHash(power, 0), 1),
  };
}

export function createSpeller(tokenizer: Tokenizer): (token: number) => Spelling | undefined {
  const known = new Array<Spelling | undefined>(tokenizer.vocabulary);
  // SentencePiece drops the space that a text begins with.
  const textOf = (token: number): string =>
    tokenizer.decode([token, token]).slice(tokenizer.decode([token]).length);
  return (token) => {
    if (token >= unlearned || !tokenizer.isText(token)) return undefined;
    known[token] ??= spellingOf(textOf(token), token);
    return known[token];
  };
}

export const lettersIn = (spelled: Spelled): number =>
  spelled.reduce((sum, each) => sum + (each?.letters ?? 0), 0);

export const hashOfLetters = (spelled: Spelled): number =>
  spelled.reduce((hash, each) => (each ? (Math.imul(hash, each.power) + each.hash) | 0 : hash), 0);

/** The fewest tokens from one on, forwards or backwards, that have a shingle's letters; or as many as there are. */
export function shingleAt(spelled: Spelled, from: number, step: 1 | -1): Range {
  let [to, letters] = [from, spelled[from]?.letters ?? 0];
  while (letters < shingle.letters && Math.abs(to - from) < shingle.tokensMax && spelled[to + step]) {
    to += step;
    letters += (spelled[to] as Spelling).letters;
  }
  return step > 0 ? [from, to + 1] : [to, from + 1];
}

export function* rangesOf(length: number, endsAt: (at: number) => boolean): Generator<Range> {
  for (let start = 0, at = 0; at < length; at++) {
    if (at + 1 < length && !endsAt(at)) continue;
    yield [start, at + 1];
    start = at + 1;
  }
}

function endsSentence(spelled: Spelled, at: number): boolean {
  const [text, next] = [spelled[at]?.text, spelled[at + 1]?.text];
  if (text === undefined || next === undefined) return true;
  return /[\n。！？]/.test(text) || (/\p{Sentence_Terminal}/u.test(text) && /^\s/.test(next));
}

export const sentencesIn = (spelled: Spelled): Iterable<Range> =>
  rangesOf(spelled.length, (at) => endsSentence(spelled, at));
