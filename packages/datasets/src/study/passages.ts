/** Cuts a document into the sentences that answer questions, each with what a question may refer to. */
import { cutSentences } from '../split/sentences.ts';
import { headingLengthMax, passageLength } from './defaults.ts';
import { questionOpeningsOf } from './languages.ts';
import { withoutMarkup } from './markup.ts';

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
/** In the languages that have question words. */
const labeledQuestion =
  /^(?:[QPFDVВ]|Question|Pregunta|Frage) ?: (.+)\n+(?:[ARО]|Answer|Respuesta|Antwort) ?: /gm;

/** A line that fills the page and has no full stop continues on the next, unless that begins a list item or a table row. */
const unwrapped = (paragraph: string): string =>
  paragraph.replace(/(?<=.{50}[^.!?\n])\n(?!\s*(?:[-*•|]|\d+\.) )/g, ' ');

function sentencesOf(paragraph: string): string[] {
  const bytes = Buffer.from(unwrapped(paragraph));
  const sentences: string[] = [];
  let start = 0;
  for (const end of cutSentences(bytes)) {
    const sentence = bytes.toString('utf8', start, end).replace(/\s+/g, ' ').trim();
    const isShort = Buffer.byteLength(sentences.at(-1) ?? '') < passageLength.min;
    const isNumber =
      /(?:^| )(?:núm|no|nr|approx|ca|pp?|pág|tel)\.$/i.test(sentences.at(-1) ?? '') && /^\d/.test(sentence);
    sentences.push(isShort || isNumber ? `${sentences.pop() ?? ''} ${sentence}` : sentence);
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

/** A heading or a question, and what stands below it. */
interface Section extends Pick<Passage, 'titles' | 'question'> {
  readonly paragraphs: string[];
}

/** A question is a line that ends as one, or the first sentence of a line. */
const paragraphsOf = (document: string): string[] =>
  withoutMarkup(document)
    .replace(labeledQuestion, (_, question: string) => `# ${question.trim().replace(/[.?？]?$/, '?')}\n`)
    .split(/\n\s*\n|^(#+ .*)$|^(?!\p{Ll})(.{1,200}[?？] *$|[^\n.!?]{1,200}\? (?=\p{Lu}))/mu)
    .map((paragraph = '') => paragraph.trim())
    .filter((paragraph) => /[\p{L}\p{N}]/u.test(paragraph));

function sectionsOf(paragraphs: readonly string[], name: string): Section[] {
  const sections: Section[] = [{ titles: [name], paragraphs: [] }];
  for (const [index, paragraph] of paragraphs.entries()) {
    const last = sections.at(-1) as Section;
    const line = paragraph.replace(/^#+ /, '');
    const isAnswer = last.question && last.paragraphs.length === 0 && line === paragraph;
    if (/^.{1,200}[?？]$/.test(line) && !isAnswer)
      sections.push({ titles: last.titles, question: line, paragraphs: [] });
    else if (isHeading(paragraph, paragraphs[index + 1]) && !isAnswer)
      sections.push({
        titles: [...last.titles.slice(0, Math.min(1, index)), line.slice(0, headingLengthMax)],
        paragraphs: [],
      });
    else last.paragraphs.push(paragraph);
  }
  return sections;
}

/** A question gets as much of its answer as fits, since a later sentence may qualify the first. */
function cutSection({ titles, question, paragraphs }: Section): Omit<Passage, 'openings'>[] {
  const sentences = (paragraphs.length > 0 ? paragraphs : [question ?? ''])
    .map(sentencesOf)
    .flatMap((texts) =>
      texts.map((text, at) => ({ text, titles, previous: question ?? texts[at - 1] ?? '' })),
    )
    .filter(({ text }) => text);
  if (!question || paragraphs.length === 0) return sentences;
  let length = -1;
  const beyond = sentences.findIndex(({ text }, at) => {
    length += 1 + text.length;
    return at > 0 && length > passageLength.max;
  });
  const answer = sentences.splice(0, beyond < 0 ? sentences.length : beyond);
  return [
    { text: answer.map(({ text }) => text).join(' '), titles, previous: question, question },
    ...sentences,
  ];
}

/** `name` is the title unless the document begins with a heading. */
export function passagesOf(document: string, name: string): Passage[] {
  const openings = questionOpeningsOf(document);
  return sectionsOf(paragraphsOf(document), name)
    .flatMap(cutSection)
    .map((passage) => ({ ...passage, openings }));
}
