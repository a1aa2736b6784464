import type { Turn } from '@murmuration/tokenizer';
import type { Exchange } from './general-exchanges.ts';

export interface Passage {
  readonly text: string;
  /** The beginning of `text` that its neighbors share: a list's lead-in, or a row's first cell. */
  readonly lead?: string;
  /** Of the document, then of each section that contains it. */
  readonly titles: readonly string[];
  /** The title that distinguishes it from a similar passage. Every question names it. */
  readonly topic?: string;
  /** The sentence before it, which may name what this one calls "it". */
  readonly previous: string;
  readonly openings: readonly string[];
  /** The question that stands before it, as in a FAQ. */
  readonly question?: string | undefined;
}

/** One thing to learn. */
export type Item = Passage | { readonly turns: readonly Turn[] };

export const isPassage = (item: Item): boolean => 'text' in item && !item.question;

export const turnsOf = ([prompt, answer]: Exchange): readonly Turn[] => [
  { role: 'user', content: prompt },
  { role: 'assistant', content: answer },
];

/** Makes a sample that ends within the context and `answerTokens`. */
export type Encode = (turns: readonly Turn[], answerTokens?: number) => Uint32Array;
