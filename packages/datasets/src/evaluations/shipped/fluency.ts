/**
 * Is a sentence spelled and ordered as people write it? Each stands against one with letters changed over, which a small
 * model of bytes soon finds unlikely, and against one with its words in reverse, which takes it much longer. Both choices
 * are equally long.
 */
import type { EvaluationSet, Question } from '../evaluation-set.ts';
import { type Sentence, sentences } from './sentences.ts';

/** Changes the words of a sentence, and leaves its end where it is. */
const withEnd = (text: string, change: (words: readonly string[]) => readonly string[]): string =>
  `${change(text.slice(0, -1).split(' ')).join(' ')}${text.slice(-1)}`;

/** Every second pair of letters, behind the first one of each word. */
const swapped = (word: string): string => word.replace(/(?<=^.(?:..)*)(.)(.)/gsu, '$2$1');

const breaks: readonly ((words: readonly string[]) => readonly string[])[] = [
  (words) => words.map(swapped),
  (words) => words.toReversed(),
];

const questionsOf = ([query, text]: Sentence, index: number): readonly Question[] =>
  breaks.map((change, at) => {
    const broken = withEnd(text, change);
    const gold = (index + at) % 2;
    return { query, choices: gold === 0 ? [text, broken] : [broken, text], gold };
  });

export const fluency = (languages: readonly string[]): EvaluationSet => ({
  kind: 'choices',
  about:
    'Written by a language model, and broken by rule: which sentence is spelled and ordered as people write it? ' +
    `Chance is a half. Languages: ${languages.join(', ')}.`,
  items: languages.flatMap((language) => (sentences[language] ?? []).flatMap(questionsOf)),
});
