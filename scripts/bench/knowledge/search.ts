/** Search instead of a model: the reply is the sentence that Okapi BM25 ranks first. */
import { wordsIn } from './questions.ts';
import type { Replies } from './replies.ts';

/** Lucene's defaults. */
const [k1, b] = [1.2, 0.75];

export interface Passage {
  /** Indexed with each sentence, but no part of a reply. */
  readonly title: string;
  readonly text: string;
}

export function bestSentence(passages: readonly Passage[]): Replies {
  const segmenter = new Intl.Segmenter('en', { granularity: 'sentence' });
  const sentences = passages.flatMap(({ title, text }) =>
    [...segmenter.segment(text)].map(({ segment }) => ({
      text: segment.trim(),
      words: wordsIn(`${title} ${segment}`),
    })),
  );
  const meanLength = sentences.flatMap(({ words }) => words).length / sentences.length;
  return ({ prompt }) => {
    const terms = [...new Set(wordsIn(prompt))].map((term) => {
      const hits = sentences.filter(({ words }) => words.includes(term)).length;
      return { term, idf: Math.log(1 + (sentences.length - hits + 0.5) / (hits + 0.5)) };
    });
    const scores = sentences.map(({ words }) =>
      terms.reduce((sum, { term, idf }) => {
        const count = words.filter((word) => word === term).length;
        return sum + (idf * count) / (count + k1 * (1 - b + (b * words.length) / meanLength));
      }, 0),
    );
    return sentences[scores.indexOf(Math.max(...scores))]?.text ?? '';
  };
}
