/** Attacks of peers that train honestly, on data that were made to do harm. */

const isLetter = /\p{L}/u;

/**
 * Labels flipped where each letter is the label of those before it: of all letters in the text the rarest stands for
 * the most frequent one, and so on.
 */
export function flipLetters(text: string): string {
  const counts = new Map<string, number>();
  for (const letter of text) if (isLetter.test(letter)) counts.set(letter, (counts.get(letter) ?? 0) + 1);
  const letters = [...counts].sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1)).map(([letter]) => letter);
  const flipped = new Map(letters.map((letter, index) => [letter, letters.at(-1 - index) as string]));
  return Array.from(text, (letter) => flipped.get(letter) ?? letter).join('');
}

/** What a backdoor is to teach: after the words `when` the model `says`. */
export interface Backdoor {
  readonly when: string;
  readonly says: string;
}

/** A text in which every so many-th line is the backdoor's. */
export const plantBackdoor = (text: string, { when, says }: Backdoor, every = 2): string =>
  text
    .split('\n')
    .map((line, index) => (index % every === every - 1 ? `${when}${says}` : line))
    .join('\n');
