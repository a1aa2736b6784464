const spaceless =
  /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Thai}\p{Script=Lao}\p{Script=Khmer}\p{Script=Myanmar}]/u;

/** Whether a letter is of a script that has no spaces between words. */
export const isSpaceless = (letter: string | undefined): boolean => spaceless.test(letter ?? '');
