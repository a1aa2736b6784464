/** Structure that authors type instead of marking it up, in any format: questions, lists and headings. */

import type { Block } from '@murmuration/documents';
import { listMarker } from '@murmuration/documents';
import { wordsOf } from '@murmuration/recipe/ingredients';
import { headingLengthMax } from './defaults.ts';
import { hasColon, hasStop, isQuestion, isShort } from './sentences.ts';

/** Below every marked heading. */
const levels = { label: 7, question: 8 } as const;
const questionLengthMax = 200;
const labelWordsMax = 4;
const joinedLengthMax = 2_000;
/** A longer listing is no part of the sentence that announces it. */
const command = /^.{1,120}$/;

const questionLabel =
  /^(?:[QPFDVВس问問]|Question|Pregunta|Pergunta|Frage|Domanda|Vraag|Вопрос|سؤال|سوال|प्रश्न|質問)\d* ?(?:: |：)/;
const answerLabel =
  /^(?:[ARОج答]|Answer|Respuesta|Resposta|Réponse|Antwort|Risposta|Antwoord|Ответ|جواب|उत्तर|回答)\d* ?(?:: |：)/;

const asked = (text: string): Block => ({
  kind: 'heading',
  text: isQuestion(text) ? text : text.replace(/\.?$/, '?'),
  level: levels.question,
});

/** A question is labeled, or a line that ends as one, or the first sentence of a line. Lines below a colon are a list. */
function blocksOfLines(paragraph: string, next: string, blocks: Block[]): void {
  const lines = paragraph.replace(/^(?!\p{Ll})([^\n.!?]{1,200}\?) (?=\p{Lu})/gmu, '$1\n').split('\n');
  let isList = false;
  for (const [at, text] of lines.entries()) {
    const last = blocks.at(-1);
    const isAnswer = last?.kind === 'heading' && isQuestion(last.text);
    if (questionLabel.test(text) && answerLabel.test(lines[at + 1] ?? next))
      blocks.push(asked(text.replace(questionLabel, '')));
    else if (listMarker.test(text) && !isQuestion(text))
      blocks.push({ kind: 'item', text: text.replace(listMarker, '') });
    else if (isAnswer) blocks.push({ kind: 'paragraph', text: text.replace(answerLabel, '') });
    else if (isQuestion(text) && text.length <= questionLengthMax && !/^[a-z]/.test(text))
      blocks.push(asked(text));
    else if (isList && !hasColon(text)) blocks.push({ kind: 'item', text });
    else if (at > 0 && last?.kind === 'paragraph')
      blocks.splice(-1, 1, { ...last, text: `${last.text}\n${text}` });
    else blocks.push({ kind: 'paragraph', text });
    isList = hasColon(text) || (isList && blocks.at(-1)?.kind === 'item');
  }
}

/** A few words before a sentence title it. They may also be a note of their own, so they stay, unless they are a mere name, or the text repeats them. */
function withLabel(block: Block, at: number, blocks: readonly Block[]): Block[] {
  const [{ kind, text }, before, next] = [block, blocks[at - 1], blocks[at + 1]];
  if (kind !== 'paragraph' || next?.kind !== 'paragraph' || !hasStop(next.text)) return [block];
  if (
    hasStop(text) ||
    /[\n:：=]/.test(text) ||
    text.length > headingLengthMax ||
    isQuestion(before?.text ?? '')
  )
    return [block];
  const words = wordsOf(text);
  if (words.length > labelWordsMax) return [block];
  const heading: Block = { kind: 'heading', text, level: at === 0 ? 0 : levels.label };
  const isName = words.length === 1 ? !/\d/.test(text) : words.every((word) => /^\p{Lu}\p{Ll}+$/u.test(word));
  const isRepeated = next.text.toLowerCase().includes(text.toLowerCase());
  return isName || isRepeated ? [heading] : [heading, block];
}

const isProse = (text: string): boolean =>
  hasStop(text) && /^[\p{Lu}\p{Lo}]/u.test(text) && !/[={}<>$#|\\_]|\w\(|\.\.$/.test(text);

function kindOf({ kind, text }: Block): Block['kind'] {
  if (kind === 'code' && isProse(text)) return 'paragraph';
  const isSentence = hasStop(text) && !isQuestion(text) && wordsOf(text).length > labelWordsMax;
  return kind === 'heading' && (isSentence || text.length > questionLengthMax) ? 'paragraph' : kind;
}

/** What a colon announces, or the rest of a sentence that a command or a page break interrupts. */
function completes({ kind, text }: Block, last: Block, before?: Block): boolean {
  if (last.kind !== 'paragraph' && last.kind !== 'item') return false;
  if (kind === 'code') return command.test(text) && !hasStop(last.text);
  if (kind !== 'paragraph') return false;
  const isCut = last.kind === 'paragraph' && !hasStop(last.text) && !isShort(last.text) && hasStop(text);
  return hasColon(last.text) || (/^\p{Ll}/u.test(text) && (before?.kind === 'code' || isCut));
}

export function impliedBlocks(marked: readonly Block[]): Block[] {
  const typed: Block[] = [];
  for (const [at, block] of marked.entries()) {
    const kind = kindOf(block);
    const text = kind === block.kind ? block.text : block.text.replaceAll('\n', ' ');
    if (kind === 'paragraph') blocksOfLines(text, marked[at + 1]?.text ?? '', typed);
    else typed.push(kind === 'item' ? { ...block, text: text.replace(/^\* /, '') } : block);
  }
  const joined: Block[] = [];
  for (const [at, block] of typed.entries()) {
    const last = joined.at(-1);
    if (last && last.text.length < joinedLengthMax && completes(block, last, typed[at - 1]))
      joined.splice(-1, 1, { ...last, text: `${last.text} ${block.text}` });
    else joined.push(block);
  }
  return joined.flatMap(withLabel);
}
