/** Sentences in any script. `Intl.Segmenter` would cut after "Dr." and "J.", and between a question and its answer. */
import { passageLength } from './defaults.ts';

const closers = `["')\\]”’»」』）]{0,3}`;
const abbreviation = String.raw`(?<![\p{L}\p{M}\d])(?:\p{Lu}\p{Ll}{0,2}|(?:\p{L}\.)+\p{L}|[zdu]|vs|cf|bzw|vgl|Prof|см|डॉ)`;
const ordinal = String.raw`(?:^|\b(?:[aAiI]m|vom|zum|de[mnr]) )\d{1,2}`;
const beforeNumber = String.raw`(?<= (?:núm|no|nr|approx|ca|pp?|pág|tel))\. \d`;
const sentenceEnd = new RegExp(
  [
    String.raw`(?=[.!]${closers} )(?<!\([^()]{0,150}(?=[^()]{0,200}\))|${abbreviation}|${ordinal})(?!${beforeNumber}).${closers} (?=\P{Ll}|\p{sc=Georgian})`,
    String.raw`(?![.!?？؟፧၊]|．\p{N})[\p{STerm}។།]+(?![」』）])${closers} ?`,
    '\n',
  ].join('|'),
  'gmu',
);
const stop = new RegExp(String.raw`[\p{STerm}។།]${closers}$`, 'u');

export const hasStop = (text: string): boolean => stop.test(text);
export const hasColon = (text: string): boolean => /[:：]$/.test(text);
export const isQuestion = (text: string): boolean => /(?:[?？؟፧\u037e]|\p{sc=Greek};|՞[^։՞]*։)$/u.test(text);
export const isShort = (text: string): boolean => Buffer.byteLength(text) < passageLength.min;

/** A short sentence or line joins the next. */
export function sentencesOf(text: string): string[] {
  const sentences: string[] = [];
  let start = 0;
  for (const { 0: mark, index } of text.matchAll(sentenceEnd)) {
    const sentence = text.slice(start, index + mark.length).trim();
    if (isShort(sentence) || hasColon(sentence) || isQuestion(sentence)) continue;
    sentences.push(sentence);
    start = index + mark.length;
  }
  return [...sentences, text.slice(start).trim()]
    .filter(Boolean)
    .map((sentence) => sentence.replace(/(?<=\p{P})\n/gu, ' '));
}

/** Where to cut, the best first. In Thai and Lao a space ends a sentence or clause. */
const boundaries = [
  sentenceEnd,
  /[;:?؛] |[；：？፤]| [—–] /g,
  /[,،] |[，、၊፣]|(?<=[\u0e00-\u0eff]{12}) (?=[\u0e00-\u0eff]{12})/g,
  /[ \u200b፡]/g,
];

function lastCutIn(text: string): number {
  const isUseful = (cut: number): boolean => cut > text.length / 3 && cut < text.length;
  for (const boundary of boundaries) {
    const cut = [...text.matchAll(boundary)]
      .map(({ 0: mark, index }) => index + mark.length)
      .findLast(
        (cut) => isUseful(cut) || (boundary === sentenceEnd && cut >= passageLength.min && cut < text.length),
      );
    if (cut) return cut;
  }
  const startOfLast = (granularity: 'word' | 'grapheme'): number =>
    new Intl.Segmenter('en', { granularity }).segment(text).containing(text.length - 1)?.index ?? 0;
  return [startOfLast('word'), startOfLast('grapheme')].find(isUseful) ?? text.length - 1;
}

/** Cuts a text that is too long, and leaves no tiny rest. */
export function piecesOf(text: string, lengthMax: number): string[] {
  const pieces: string[] = [];
  let rest = text;
  while (rest.length > lengthMax && rest.length > 1) {
    const cut = Math.max(1, lastCutIn(rest.slice(0, Math.min(lengthMax + 1, rest.length - lengthMax / 8))));
    pieces.push(rest.slice(0, cut).trim());
    rest = rest.slice(cut).trimStart();
  }
  return [...pieces, rest];
}
