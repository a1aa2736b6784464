/** How much text that was read in a code page is like words of one language, with signs where people write them. */
import { languageShare } from './alphabets.ts';

const foreign = /[^\0-\x7f]/g;
const letters = /(?![\0-\x7f])[\p{L}\p{M}]/gu;
/** Latin and Cyrillic letters that stand alone as words, or before the full stop of a first name. */
const loneWords = String.raw`(?![àáåæèéêíòóöøúýįőžавикосуяіїйєѝ]|\p{Lu}\.)`;
const misplaced = new RegExp(
  [
    String.raw`[[\p{C}\ufffd]--[\t\n\r\f]]`, // controls
    String.raw`(?<=\p{L})[[\p{S}\p{No}\p{Ps}¿¡]--[®™²³]]`, // signs within words
    String.raw`(?<=\p{L})(?<!(?<!\p{L})[ckm]?m)[²³]`,
    String.raw`(?<=\d)[¿¡]`,
    String.raw`[[\p{S}\p{No}]--[\x00-\x7f©]](?=\p{L})`,
    String.raw`(?<=\p{Ll})[„“”‚†‡•‹›‰](?=\p{Ll})`,
    String.raw`(?<=\p{Ll}{2})[ªº]`,
    String.raw`(?<=\p{Ll})[\p{Lu}--[A-Z]]`, // capitals within words
    String.raw`(?<=\p{Lu})[\p{Lu}--[A-Z]](?=\p{Ll})`,
    String.raw`(?<!\p{L})[\p{Ll}--[a-z]](?=\p{Lu})`,
    String.raw`(?<=[a-zA-Z])[\p{L}--\p{Script=Latin}]`, // two scripts in one word
    String.raw`[\p{L}--\p{Script=Latin}](?=[a-zA-Z])`,
    String.raw`(?<=\d)[[\p{Script=Latin}\p{Script=Cyrillic}\p{Script=Thai}]--[a-zA-Zªº]]`, // letters beside digits
    String.raw`[[\p{Script=Latin}\p{Script=Cyrillic}\p{Script=Thai}]--[a-zA-Z]](?=\d)`,
    String.raw`(?<![\p{L}\p{M}\d])${loneWords}[[\p{Script=Latin}\p{Script=Cyrillic}]--[a-zA-Z]](?![\p{L}\p{M}\d])`,
    String.raw`([[\p{L}]--[a-zA-Z]])(?=\1{3})`, // lines of frames
    String.raw`(?<![\p{L}\p{M}])[\p{M}ะาำ]`, // vowels that stand alone
    String.raw`[ςךםןףץ](?=\p{L})`, // letters that end words
  ].join('|'),
  'gv',
);
/** Signs where people write them. */
const placed = new RegExp(
  [
    String.raw`(?<=\p{L})’|’(?=[\p{L}\d])`, // an apostrophe
    String.raw`(?<![\p{L}\d‚])[“”„‘‚«»‹›](?=[\p{L}\d\s¿¡“„‘«…])`, // quotation marks
    String.raw`(?<=[\p{L}\p{P}\d\s])[“”‘’«»‹›](?![\p{L}\d])`,
    String.raw`(?<=[\p{L}\d\s\p{P}])[–—](?=[\p{L}\d\s\p{P}])`,
    String.raw`(?<=[\p{L}\d\s\p{P}])…|…(?=\p{L})`,
    String.raw`[£€¥§±×≈≤≥](?=\s?\d)|(?<=\d\s?)[€£¥¢°%‰×±½¼¾²³ªº]|(?<!\p{L})[½¼¾](?!\p{L})`,
    String.raw`(?<=m)[²³]|©(?=\s?[\p{L}\d])|(?<=[\p{L}\d])[®™]`,
    String.raw`(?<![^\s"])[•·](?=\s)`,
    String.raw`[\u2500-\u259f](?!\p{L})`, // frames
    String.raw`[¿¡](?=\p{L})|(?<!\p{L})\xa0|\xa0(?!\p{L})`,
  ].join('|'),
  'gv',
);

/** Of the characters beyond ASCII, those that match, as a share in [0, 1]. */
export const shareOf = (text: string, pattern: RegExp): number =>
  (text.match(pattern)?.length ?? 0) / Math.max(text.match(foreign)?.length ?? 0, 1);

/** At most 1. East Asian text has letters of any language. */
export const likenessOf = (text: string, isEastAsian: boolean): number =>
  (isEastAsian ? 1 : languageShare(text) * shareOf(text, letters) + shareOf(text, placed)) -
  shareOf(text, misplaced);
