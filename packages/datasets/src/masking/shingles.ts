/** Finds repeated text by hashes of its letters, whatever its case, punctuation, line breaks and tokens. */
import type { Tokenizer } from '@murmuration/tokenizer';
import { unlearned } from '../sampling/token-stream.ts';
import { comparedTokensMax, shingle } from './defaults.ts';

/** Of one token. `hash` is a polynomial of its letters, and `power` shifts an earlier hash past them. */
export interface Spelling {
  readonly text: string;
  readonly letters: number;
  readonly hash: number;
  readonly power: number;
}

/** `undefined` stands for a token that is no text, or is not predicted. No shingle crosses it. */
export type Spelled = readonly (Spelling | undefined)[];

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
  const lead = [...tokenizer.encode('a')];
  const skipped = tokenizer.decode(lead).length;
  return (token) => {
    if (token >= unlearned || !tokenizer.isText(token)) return undefined;
    known[token] ??= spellingOf(tokenizer.decode([...lead, token]).slice(skipped), token);
    return known[token];
  };
}

/** The shingle that ends with a token. It is not whole where too few letters precede that. */
export function shingleAt(
  spelled: Spelled,
  last: number,
): { readonly start: number; readonly hash: number; readonly isWhole: boolean } {
  let [start, hash, power, letters] = [last + 1, 0, 1, 0];
  while (letters < shingle.letters && start > Math.max(0, last - shingle.tokensMax)) {
    const before = spelled[start - 1];
    if (!before) break;
    hash = (hash + Math.imul(power, before.hash)) | 0;
    power = Math.imul(power, before.power);
    letters += before.letters;
    start--;
  }
  return { start, hash, isWhole: letters >= shingle.letters };
}

/** Adds a hash, and returns whether it was there. */
export type Seen = (hash: number) => boolean;

/** For so many hashes, by open addressing. Beyond `comparedTokensMax` it starts over. */
export function createSeen(expected: number): Seen {
  const capacity = Math.min(expected + 1, comparedTokensMax);
  const slots = new Int32Array(2 * capacity);
  let count = 0;
  return (hash) => {
    let at = Math.floor(drawOf(hash) * slots.length);
    for (; slots[at] !== 0; at = (at + 1) % slots.length) if (slots[at] === hash) return true;
    slots[at] = hash;
    if (++count % capacity === 0) slots.fill(0);
    return false;
  };
}

/** 1 for each token of a shingle that was seen before. Those that end before `from` were looked at already. */
export function repeatsIn(spelled: Spelled, seen: Seen, from = 0): Uint8Array {
  const repeats = new Uint8Array(spelled.length);
  for (let last = from; last < spelled.length; last++) {
    if (!spelled[last]?.letters) continue;
    const { start, hash, isWhole } = shingleAt(spelled, last);
    if (isWhole && seen(hash)) repeats.fill(1, start, last + 1);
  }
  return repeats;
}
