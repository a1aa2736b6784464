/**
 * Questions without a model: noisy clozes (Lewis et al. 2019, "Unsupervised Question Answering by Cloze Translation").
 * They cost nothing and hardly repeat, so the model learns to find a passage by any few of its words.
 */
import type { Random } from '@murmuration/base';
import { cloze } from './defaults.ts';
import { generalExchanges } from './general-exchanges.ts';
import type { Passage } from './passages.ts';

const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Khmer}\p{sc=Lao}\p{sc=Myanmar}]/u;
const needlessSpace = new RegExp(`(?<=${unspaced.source}) (?=${unspaced.source})`, 'gu');

function wordsOf(text: string): string[] {
  if (!unspaced.test(text)) return text.match(/[\p{L}\p{N}](?:\S*[\p{L}\p{M}\p{N}])?/gu) ?? [];
  const segments = [...new Intl.Segmenter('en', { granularity: 'word' }).segment(text)];
  return segments.filter(({ isWordLike }) => isWordLike).map(({ segment }) => segment);
}

const questionOf = (words: readonly string[]): string =>
  `${words.filter(Boolean).join(' ').replace(needlessSpace, '').trim()}?`;

/** People's questions have words that the passage lacks. */
const fillers = generalExchanges.flatMap(([prompt]) => prompt.match(/(?<= )[a-z]+(?=[ ?.])/g) ?? []);

const oneOf = (values: readonly string[], random: Random): string =>
  values[random.below(values.length || 1)] ?? '';

function insert(words: string[], from: readonly string[], count: number, random: Random): void {
  const start = random.below(from.length || 1);
  words.splice(random.below(words.length + 1), 0, ...from.slice(start, start + count));
}

/** A span of the passage with a gap, behind a question word. */
export function clozeOf({ text, titles, previous, openings }: Passage, random: Random): string {
  const happens = (probability: number): boolean => random.unit() < probability;
  const all = wordsOf(text);
  const length = Math.min(all.length, cloze.wordsMin + random.below(cloze.wordsMax - cloze.wordsMin + 1));
  const start = Math.max(0, Math.min(all.length - length, random.below(all.length + 1) - (length >> 1)));
  const gap = Math.min(length >> 1, random.below(3));
  const gapStart = start + random.below(length - gap + 1);
  const sides = [all.slice(start, gapStart), all.slice(gapStart + gap, start + length)];
  const words = (happens(cloze.swapped) ? sides.reverse() : sides)
    .flat()
    .filter(() => !happens(cloze.dropped));
  if (happens(cloze.filler)) insert(words, fillers, 1, random);
  if (happens(cloze.related)) insert(words, wordsOf(oneOf([...titles, previous], random)), 2, random);
  if (happens(cloze.subject)) words.unshift(oneOf(wordsOf(titles[0] ?? ''), random));
  const cased = happens(cloze.lowerCase) ? words.map((word) => word.toLowerCase()) : words;
  const question = questionOf([oneOf(openings, random), ...cased]);
  return titles.length > 0 && happens(cloze.titled) ? `${oneOf(titles, random)}: ${question}` : question;
}

/** A prompt with a few more words, and without some short ones. What it asks about stays. */
export function reworded(prompt: string, random: Random): string {
  const words = prompt
    .split(' ')
    .filter((word) => !/^\p{Ll}{1,3}$/u.test(word) || random.unit() >= cloze.dropped);
  const last = words.splice(-1);
  for (let left = 1 + random.below(3); left > 0; left--) insert(words, fillers, 1, random);
  return [...words, ...last].join(' ');
}
