/** Cuts a document into the sentences that answer questions, each with what a question may refer to. */
import { cutSentences } from '../split/sentences.ts';
import { headingLengthMax, passageLength } from './defaults.ts';
import { questionOpeningsOf } from './languages.ts';

export interface Passage {
  readonly text: string;
  /** Of the document, and of the section. */
  readonly titles: readonly string[];
  /** The sentence before it, which may name what this one calls "it". */
  readonly previous: string;
  readonly openings: readonly string[];
  /** The question that stands before it, as in a FAQ. */
  readonly question?: string | undefined;
}

const pieces = new RegExp(`.{1,${passageLength.max}}(?= |$)|.{1,${passageLength.max}}`, 'gu');
const frontMatter = /^---\n(?:\w+:.*\n(?:[ -] .*\n)*)+---\n/;

/** A line that fills the page and has no full stop continues on the next, unless that begins a list item or a table row. */
const unwrapped = (paragraph: string): string =>
  paragraph.replace(/(?<=.{50}[^.!?\n])\n(?!\s*(?:[-*•|]|\d+\.) )/g, ' ');

function sentencesOf(paragraph: string): string[] {
  const bytes = Buffer.from(unwrapped(paragraph));
  const sentences: string[] = [];
  let start = 0;
  for (const end of cutSentences(bytes)) {
    const sentence = bytes.toString('utf8', start, end).replace(/\s+/g, ' ').trim();
    const isShort = Buffer.byteLength(sentences.at(-1) ?? '') < passageLength.min && !sentence.includes('?');
    sentences.push(isShort ? `${sentences.pop() ?? ''} ${sentence}` : sentence);
    start = end;
  }
  return sentences.flatMap((sentence) => sentence.match(pieces) ?? []).map((piece) => piece.trim());
}

/** Without markup, a heading is a short line before a full sentence. Other short lines may be all that a note contains. */
const isHeading = (paragraph: string, next = ''): boolean =>
  /^#+ /.test(paragraph) ||
  (paragraph.length <= headingLengthMax &&
    !/\n|^[-*•] |[:=] |\p{L}.*\d|[.!。।]\W*$/u.test(paragraph) &&
    /[.!。।]\W*$/.test(next));

/** `name` is the title unless the document begins with a heading. */
export function passagesOf(document: string, name: string): Passage[] {
  const openings = questionOpeningsOf(document);
  const paragraphs = document
    .replace(/\p{Zs}/gu, ' ')
    .replace(frontMatter, '')
    .split(/\n\s*\n|^(#+ .*)$/m)
    .map((paragraph = '') => paragraph.trim())
    .filter((paragraph) => /[\p{L}\p{N}]/u.test(paragraph));
  const passages: Passage[] = [];
  let titles = [name];
  let asked: string | undefined;
  for (const [index, paragraph] of paragraphs.entries()) {
    if (isHeading(paragraph, paragraphs[index + 1])) {
      const heading = paragraph.replace(/^#+ /, '').slice(0, headingLengthMax);
      if (/[?？]$/.test(heading)) asked = heading;
      else titles = [...titles.slice(0, Math.min(1, index)), heading];
      continue;
    }
    let previous = '';
    for (const sentence of sentencesOf(paragraph)) {
      const [, question = asked, text = sentence] = /^(?:Q: )?(.+?\?)\** (?:A: )?(.+)$/.exec(sentence) ?? [];
      if (text) passages.push({ text, titles, previous: question ?? previous, openings, question });
      [previous, asked] = [sentence, undefined];
    }
  }
  return passages;
}
