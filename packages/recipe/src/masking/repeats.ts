import { comparedHashesMax, sentenceLettersMin, shingle } from './defaults.ts';
import {
  drawOf,
  hashOfLetters,
  lettersIn,
  type Range,
  type Spelled,
  sentencesIn,
  shingleAt,
} from './shingles.ts';

/** Adds a hash, and returns whether it was there. */
export type Seen = (hash: number) => boolean;

/** For the hashes of so many tokens, by open addressing. Beyond `comparedHashesMax` it starts over. */
export function createSeen(tokens: number): Seen {
  const capacity = Math.min(3 * tokens + 1, comparedHashesMax);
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

/** 1 for each token of a shingle or sentence that was seen before. The first `overlap` tokens were looked at already. */
export function repeatsIn(spelled: Spelled, seen: Seen, overlap = 0): Uint8Array {
  const repeats = new Uint8Array(spelled.length);
  function look(range: Range, lettersMin: number, salt: number): void {
    const part = spelled.slice(...range);
    if (range[1] > overlap && lettersIn(part) >= lettersMin && seen(hashOfLetters(part) ^ salt))
      repeats.fill(1, ...range);
  }
  spelled.forEach((each, at) => {
    if (!each?.letters) return;
    // Either direction alone would miss the tokens at one end of a repeat.
    look(shingleAt(spelled, at, 1), shingle.letters, 0);
    look(shingleAt(spelled, at, -1), shingle.letters, 1 << 29);
  });
  for (const range of sentencesIn(spelled)) look(range, sentenceLettersMin, 1 << 30);
  return repeats;
}
