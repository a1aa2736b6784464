/** SRT, WebVTT and SubStation Alpha: their cues, and as text data what is spoken in them. */
import { DomUtils, parseDocument } from 'htmlparser2';
import type { Block } from '../content/blocks.ts';
import { markupBytesMax, spokenParagraph } from '../defaults.ts';
import { LeftOut } from '../errors.ts';
import { wholeText } from './block-texts.ts';
import { type Format, textFormat } from './format.ts';

/** A stretch of a recording, in seconds. */
export interface Cue {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

export const secondsOf = (time: string): number =>
  time.split(':').reduce((seconds, part) => 60 * seconds + Number(part.replace(',', '.')), 0);

const timing = String.raw`[ \t]*([\d:.,]+)[ \t]*-->[ \t]*([\d:.,]+)`;
const line = String.raw`\n(?!(?:[ \t]*\d+[ \t]*\n)?[ \t]*[\d:.,]+[ \t]*-->)[ \t]*\S.*`;
/** YouTube begins a cue with a line of one space. */
const cue = new RegExp(String.raw`^${timing}.*(?:\n *(?=\n.*<c>))?((?:${line})*)`, 'gm');

/** Without their markup. */
export const cuesOfSubtitles = (text: string): readonly Cue[] =>
  Array.from(text.matchAll(cue), ([, start = '', end = '', lines = '']) => ({
    start: secondsOf(start),
    end: secondsOf(end),
    text: DomUtils.textContent(parseDocument(lines.replace(/\{\\[^{}]*\}|<\d[^<>]*>/g, ''))),
  }));

const subStation = /^\s*\[Script Info\]/i;

/** The text is the tenth field. Events are in any order, and `\p1` makes a drawing of one. */
const cuesOfSubStation = (text: string): readonly Cue[] =>
  Array.from(
    text.matchAll(/^Dialogue:[^,\n]*,([\d:.]+),([\d:.]+),(?:[^,\n]*,){6}(?!.*\\p[1-9])(.*)/gm),
    ([, start = '', end = '', lines = '']) => ({
      start: secondsOf(start),
      end: secondsOf(end),
      text: lines
        .replace(/\{[^{}]*\}/g, '')
        .replaceAll('\\N', '\n')
        .replace(/\\[nh]/g, ' '),
    }),
  ).sort((one, other) => one.start - other.start);

/** Without `[Music]`, `(laughs)` on a line of its own, and the marks of songs and of a new speaker. */
const spokenLines = ({ text }: Cue): readonly string[] =>
  text
    .replace(/\[[^[\]]*\]|^[ -]*\([^()\n]*\) *$|[♪♫]|^ *>>/gm, '')
    .split('\n')
    .map((each) => each.replace(/\s+/g, ' ').trim())
    .filter((each) => /[\p{L}\p{N}]/u.test(each));

/** A paragraph ends with a sentence or a pause. */
function blocksOf(cues: readonly Cue[]): readonly Block[] {
  const all = cues.map(spokenLines);
  const repeats = (at: number): boolean => all[at]?.[0] === all[at - 1]?.at(-1);
  // Rolling captions show the last line again above the next one. In others, somebody may say the same twice.
  const several = all.flatMap((lines, at) => (lines.length > 1 ? at : []));
  const isRolling = 2 * several.filter(repeats).length > several.length;
  const paragraphs: string[] = [];
  let end = Number.NEGATIVE_INFINITY;
  for (const [at, { start, end: next }] of cues.entries()) {
    const isJoined = start - end < spokenParagraph.pauseSeconds;
    for (const [index, text] of (all[at] ?? [])
      .slice(isRolling && isJoined && repeats(at) ? 1 : 0)
      .entries()) {
      const last = paragraphs.at(-1) ?? '';
      const hasEnded = /\p{Sentence_Terminal}\p{Quotation_Mark}?$/u.test(last.slice(-3));
      const goesOn = (index > 0 || (isJoined && !hasEnded)) && !/^[-–—]/.test(text);
      if (last && goesOn && last.length < spokenParagraph.charactersMax)
        paragraphs[paragraphs.length - 1] = `${last} ${text}`;
      else paragraphs.push(text);
    }
    end = next;
  }
  return paragraphs.map((text) => ({ kind: 'paragraph', text }));
}

const beginning = /^\s*(WEBVTT\b|(\d+\s+)?\d+:\d\d(:\d\d)?[.,]\d+[ \t]*-->)/;

export const subtitles: Format = textFormat({
  name: 'subtitles',
  matches: ({ text, extension }, options) =>
    !options.isAsReleased &&
    (beginning.test(text.beginning) ||
      subStation.test(text.beginning) ||
      (/^\.(srt|vtt)$/.test(extension) && text.beginning.includes('-->'))),
  async *read({ text }, options) {
    const written = (await text.whole(markupBytesMax)).toString();
    const blocks = blocksOf((subStation.test(written) ? cuesOfSubStation : cuesOfSubtitles)(written));
    if (blocks.length === 0) throw new LeftOut('subtitles without spoken text');
    yield wholeText(blocks, options, () => written);
  },
});
