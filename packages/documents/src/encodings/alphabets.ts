/**
 * Code pages of related languages differ in a few places, so that a sentence in the wrong one still looks like words.
 * But it has letters that no language has together.
 */

/** Letters beyond ASCII of languages, in lower case. */
const alphabets: readonly (readonly [languages: string, letters: string])[] = [
  ['German', 'äöüß'],
  ['Swedish, Finnish', 'åäöé'],
  ['Danish, Norwegian', 'æøåé'],
  ['Icelandic', 'áðéíóúýþæö'],
  ['French', 'àâæçéèêëîïôœùûüÿ'],
  ['Spanish', 'áéíñóúü'],
  ['Portuguese', 'áâãàçéêíóôõúü'],
  ['Italian', 'àèéìíîòóùú'],
  ['Catalan', 'àçèéíïòóúü'],
  ['Dutch', 'áéëíïóöúü'],
  ['Polish', 'ąćęłńóśźż'],
  ['Czech, Slovak', 'áäčďéěíĺľňóôŕřšťúůýž'],
  ['Hungarian', 'áéíóöőúüű'],
  ['Romanian', 'ăâîșşțţ'],
  ['Croatian, Slovenian', 'čćđšž'],
  ['Turkish', 'âçğıîöşûü'],
  ['Lithuanian', 'ąčęėįšųūž'],
  ['Latvian', 'āčēģīķļņšūž'],
  ['Estonian', 'äõöüšž'],
  ['Russian', 'абвгдеёжзийклмнопрстуфхцчшщъыьэюя'],
  ['Ukrainian', 'абвгґдеєжзиіїйклмнопрстуфхцчшщьюя'],
  ['Belarusian', 'абвгдеёжзійклмнопрстуўфхцчшыьэюя'],
  ['Serbian, Macedonian', 'абвгдђѓежзѕијклљмнњопрстћќуфхцчџш'],
  ['Greek', 'αβγδεζηθικλμνξοπρσςτυφχψωάέήίόύώϊϋΐΰ'],
  ['Hebrew', 'אבגדהוזחטיךכלםמןנסעףפץצקרשת'],
  ['Arabic, Persian', 'ءآأؤإئابةتثجحخدذرزسشصضطظعغفقكلمنهوىيپچژگکی'],
  ['Thai', 'ัิีึืฺุู็่้๊๋์ํ๎กขฃคฅฆงจฉชซฌญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรฤลวศษสหฬอฮฯะาำเแโใไๅๆ'],
  ['Vietnamese', 'àáâãèéêìíòóôõùúýăđĩũơư'],
];

/** Names of many languages stand together in lists, and most of them are of Western Europe. */
const western = new Set('àáâãäåæçèéêëìíîïñòóôõöøùúûüßœ');
/** Less than one language, since letters of others are there in its code page, too. */
const westernWeight = 0.9;

const sets = alphabets.map(([, letters]) => new Set(letters));

/** Of the letters beyond ASCII, the greatest share that one language has. */
export function languageShare(text: string): number {
  const letters = text.toLowerCase().match(/(?![\0-\x7f])[\p{L}\p{M}]/gu) ?? [];
  const counts = new Map<string, number>();
  for (const letter of letters) counts.set(letter, (counts.get(letter) ?? 0) + 1);
  const countIn = (set: ReadonlySet<string>): number => {
    let known = 0;
    for (const [letter, count] of counts) if (set.has(letter)) known += count;
    return known;
  };
  return Math.max(...sets.map(countIn), westernWeight * countIn(western)) / Math.max(letters.length, 1);
}
