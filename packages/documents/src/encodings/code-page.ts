/**
 * The code page of text from before Unicode. chardet knows those of Windows, Unix and East Asia by their languages, if
 * there is enough text. Where words would have signs and capitals in their middle, or letters that no language has
 * together, it is the page in which they have none: also one of DOS or an old Mac.
 */
import { analyse } from 'chardet';
import iconv from 'iconv-lite';
import {
  alphabetShareMin,
  codePageConfidenceMin,
  codePageLeadMin,
  codePageLettersMin,
  codePagePieceBytes,
  codePageSampleBytes,
  foreignShareMin,
  likenessMin,
  likenessSampleBytes,
} from '../defaults.ts';
import { likenessOf, shareOf } from './likeness.ts';

export interface CodePage {
  readonly name: string;
  readonly isGuess: boolean;
}

/** That of most text with few letters beyond ASCII. */
const western = 'windows-1252';

/** Pages of one byte for each letter, the more common ones first. */
const pages = [
  western,
  'windows-1250',
  'windows-1251',
  'iso-8859-2',
  'windows-1254',
  'windows-1257',
  'macintosh',
  'cp850',
  'cp852',
  'cp866',
  'maccyrillic',
  'windows-874',
];
/** Pages that have the same letters and more signs, such as quotation marks, or the letters of a neighbour. */
const cousins: Readonly<Record<string, string>> = {
  'ISO-8859-1': 'windows-1252',
  'ISO-8859-9': 'windows-1254',
  'KOI8-R': 'koi8-u',
};

/** These have the letters of Russian, Greek and Japanese as two bytes beyond ASCII each. */
const twoByte = ['gb18030', 'cp949', 'euc-jp', 'big5'];
const eastAsian = [...twoByte, 'shift_jis', 'euc-kr'];
const isEastAsian = (page: string): boolean => eastAsian.includes(page.toLowerCase());
const alphabets = /[\p{Script=Cyrillic}\p{Script=Greek}\p{Script=Hiragana}\u30a1-\u30ff]/gu;

/** Lines that have something else than ASCII, as many as tell the code page. */
export function linesBeyondAscii(bytes: Buffer): Buffer {
  const pieces: Buffer[] = [];
  let size = 0;
  for (let at = 0; at < bytes.length && size < codePageSampleBytes; at++) {
    if ((bytes[at] as number) < 0x80) continue;
    const lineEnd = bytes.subarray(at, at + codePagePieceBytes).indexOf('\n');
    const end = lineEnd < 0 ? Math.min(at + codePagePieceBytes, bytes.length) : at + lineEnd + 1;
    const before = bytes.subarray(Math.max(at - codePagePieceBytes, 0), at);
    pieces.push(before.subarray(before.lastIndexOf('\n') + 1), bytes.subarray(at, end));
    size += end - at;
    at = end - 1;
  }
  return Buffer.concat(pieces);
}

/** The words that have foreign letters, with their neighbours: a page is told by them. */
function wordsBeyondAscii(lines: Buffer): Buffer {
  const words = lines.toString('latin1').split(/(?<=[ \t\n])/);
  const isForeign = words.map((word) => /[\x80-\xff]/.test(word));
  const wanted = words.filter((_, index) => isForeign[index - 1] || isForeign[index] || isForeign[index + 1]);
  return Buffer.from(wanted.join('').slice(0, likenessSampleBytes), 'latin1');
}

/** Such as Russian that was saved in China: read in any other page, it has rare signs only. */
function alphabetInEastAsian(sample: Buffer, name: string): string | undefined {
  const shareIn = (page: string): number => {
    const text = iconv.decode(sample, page);
    return text.slice(0, -1).includes('\ufffd') ? 0 : shareOf(text, alphabets);
  };
  const known = shareIn(name);
  const [best] = twoByte
    .map((page) => ({ page, share: shareIn(page) }))
    .sort((left, right) => right.share - left.share);
  return best && best.share > alphabetShareMin && best.share > 2 * known ? best.page : undefined;
}

const likenessIn = (page: string, words: Buffer): number =>
  likenessOf(iconv.decode(words, page), isEastAsian(page));

/** Only Icelandic has some of its letters, and Turkish has others in their place. */
const isWestern = (words: Buffer): boolean =>
  !/[ðþý]/i.test(words.toString('latin1')) && likenessIn(western, words) >= likenessMin;

/** The first of these pages in which the text is most like a language. */
function likeliestOf(pages: readonly string[], words: Buffer): string | undefined {
  const [best] = pages
    .map((page) => ({ page, likeness: likenessIn(page, words) }))
    .sort((left, right) => right.likeness - left.likeness);
  return best?.page;
}

/** Finds the code page by what the text would read like. A guess may be wrong, and people are told of it. */
export function codePageOf(bytes: Buffer): CodePage {
  const sample = linesBeyondAscii(bytes);
  const words = wordsBeyondAscii(sample);
  const letters = sample.reduce((sum, byte) => sum + (byte >> 7), 0);
  const found = analyse(sample)
    .filter(({ name }) => iconv.encodingExists(name) && name !== 'UTF-8' && name !== 'ASCII')
    .map(({ name, confidence }) => ({ name: cousins[name] ?? name, confidence }));
  const [{ name, confidence } = { name: western, confidence: 0 }, second] = found;
  const hasFew = letters < foreignShareMin * sample.length;
  const alphabet = alphabetInEastAsian(words, name);
  if ((hasFew || isEastAsian(name) || alphabet !== undefined) && isWestern(words))
    return { name: western, isGuess: letters < codePageLettersMin };
  if (alphabet !== undefined) return { name: alphabet, isGuess: true };
  if (likenessIn(name, words) < likenessMin) {
    const alike = found.map((each) => each.name).filter((each) => !isEastAsian(each));
    const likeliest = likeliestOf([western, 'macintosh', ...alike, ...pages], words);
    if (likeliest !== undefined && likeliest !== name) return { name: likeliest, isGuess: true };
  }
  const isGuess =
    confidence < codePageConfidenceMin ||
    confidence - (second?.confidence ?? 0) < codePageLeadMin ||
    letters < codePageLettersMin;
  return { name, isGuess };
}
