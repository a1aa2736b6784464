/** A name or a number that occurs once teaches little, and may be a secret. One masked token of it can be guessed. */
import { newWordTokensMin } from './defaults.ts';
import type { Seen } from './repeats.ts';
import { hashOfLetters, type Range, rangesOf, type Spelled } from './shingles.ts';

/** Scripts without letter case are left out, since many of them have no spaces. */
const [beginning, continuation] = [/^ ?[\p{LC}\d]+$/u, /^[\p{LC}\d]+$/u];

function wordsIn(spelled: Spelled): readonly Range[] {
  const continues = (at: number): boolean =>
    beginning.test(spelled[at]?.text ?? '') && continuation.test(spelled[at + 1]?.text ?? '');
  return [...rangesOf(spelled.length, (at) => !continues(at))];
}

/** However few their tokens: without the space before it, a word of one token can take three. */
export function noteWords(spelled: Spelled, seen: Seen): void {
  for (const range of wordsIn(spelled)) seen(~hashOfLetters(spelled.slice(...range)));
}

/** The words of several tokens that were not seen before. */
export function newWordsIn(spelled: Spelled, seen: Seen): readonly Range[] {
  return wordsIn(spelled).filter(
    ([start, end]) => end - start >= newWordTokensMin && !seen(~hashOfLetters(spelled.slice(start, end))),
  );
}

/** The capitalized words, except one of a single token with no space before it, as at the start of a line. */
export function namesIn(spelled: Spelled): readonly Range[] {
  return wordsIn(spelled).filter(([start, end]) => {
    const word = spelled.slice(start, end).map((each) => each?.text);
    return (word.length > 1 ? /^ ?\p{Lu}\p{Ll}/u : /^ \p{Lu}\p{Ll}/u).test(word.join(''));
  });
}
