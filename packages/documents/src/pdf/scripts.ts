/** What differs between writing systems. */

export const rightToLeft: RegExp =
  /(?=\p{L})[\p{scx=Arabic}\p{sc=Hebrew}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}]/u;
const ideographic = /[\p{sc=Han}\u3000-\u30ff\uff00-\uff9f]/u;
const southeastAsian = /[\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\p{sc=Tibetan}]/u;

const meetIn = (script: RegExp, before: string, after: string): boolean =>
  script.test(before.slice(-1)) && script.test(after.slice(0, 1));

/** Whether a gap between two glyphs is no space. XeTeX writes U+0300 for a backtick. */
export const isUnspaced = (before: string, after: string): boolean =>
  meetIn(ideographic, before, after) || /^(?!\u0300)\p{M}/u.test(after);

/** Whether a line break is no space. */
export const wrapsUnspaced = (before: string, after: string): boolean =>
  isUnspaced(before, after) || meetIn(southeastAsian, before, after);

export const superscriptOf = (text: string): string =>
  text.replace(/[-−]/, '⁻').replace(/\d/g, (digit) => '⁰¹²³⁴⁵⁶⁷⁸⁹'.charAt(Number(digit)));

function directionOf(glyph: string): string {
  if (rightToLeft.test(glyph)) return 'R';
  if (/\p{L}/u.test(glyph)) return 'L';
  if (/\p{N}/u.test(glyph)) return '0';
  return /[-.,:/٫٬]/.test(glyph) ? '.' : ' ';
}

function reversing(glyphs: readonly string[], stretch: RegExp, turn: (part: string[]) => string): string {
  let [text, end] = ['', 0];
  for (const { index, 0: found } of glyphs.map(directionOf).join('').matchAll(stretch)) {
    text += glyphs.slice(end, index).join('') + turn(glyphs.slice(index, index + found.length).reverse());
    end = index + found.length;
  }
  return text + glyphs.slice(end).join('');
}

/** Undoes the bidirectional algorithm for glyphs from left to right: numbers and Latin words keep their order. */
export function inReadingOrder(glyphs: readonly string[], isPageRightToLeft: boolean): string {
  const text = glyphs.join('');
  if (!rightToLeft.test(text) && (!isPageRightToLeft || /\p{L}/u.test(text))) return text;
  const fromRight = (part: string[]): string =>
    reversing(part, /[L0][^R]{0,200}L|L|0+(\.0+)*/g, (word) => word.join(''));
  const count = (direction: string): number =>
    glyphs.filter((glyph) => directionOf(glyph) === direction).length;
  return isPageRightToLeft || count('R') > count('L')
    ? fromRight(glyphs.toReversed())
    : reversing(glyphs, /R([^L]*R)?/g, fromRight);
}

/** Replaces ligatures, presentation forms and radicals by letters, and puts TeX's separate accents on theirs. */
export const spelled = (text: string): string =>
  text
    .replace(/[\u2f00-\u2fdf\ufb00-\ufdff\ufe70-\ufefc]/g, (form) => form.normalize('NFKC'))
    .replace(/([¨´˜])([aeiouy])/gi, (_, accent: string, vowel: string) =>
      (vowel + accent.normalize('NFKD').trim()).normalize(),
    )
    .replace(/[\u200b\u200e\u200f\u202a-\u202e]/g, '')
    .replace(/\s+/g, ' ')
    .replace(/(?<!\p{L}\p{M}?)\u0300/gu, '`')
    .replace(/\p{Cc}/gu, '\ufffd')
    .trim();

/** A glyph without a letter, a vowel sign before its consonant, or a font's own codes taken for Latin-1. */
const garbledWord =
  /[\ufffd\p{Co}]|^\p{M}|[\u093e-\u094c\u09be-\u09cc][\u093f\u09bf\u09c7]|[¡-¬®-±¶¸¼-ÿ]{5}/u;
/** Formulas and icons cause a few such words. */
const garbledShareMax = 0.03;

export function isGarbled(text: string): boolean {
  const words = text.split(' ').filter((word) => word.length > 1);
  return words.filter((word) => garbledWord.test(word)).length > garbledShareMax * words.length;
}
