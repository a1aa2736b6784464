/**
 * Questions without a model: noisy clozes (Lewis et al. 2019, "Unsupervised Question Answering by Cloze Translation").
 * They cost nothing and hardly repeat, so the model learns to find a passage by any few of its words.
 */
import type { Random } from '@murmuration/base';
import { cloze } from './defaults.ts';
import { generalExchanges } from './general-exchanges.ts';
import type { Passage } from './item.ts';
import { questionMarkOf, seemsEnglish, unspaced, wordsOf } from './languages.ts';

const needlessSpace = new RegExp(`(?<=${unspaced.source}) (?=${unspaced.source})`, 'gu');

const questionOf = (words: readonly string[]): string =>
  `${words.filter(Boolean).join(' ').replace(needlessSpace, '').trim()}${questionMarkOf(words.join(''))}`;

/** People's questions have words that the passage lacks. Other languages than English take them from the text nearby. */
const fillers = generalExchanges.flatMap(([prompt]) => prompt.match(/(?<= )[a-z]+(?=[ ?.])/g) ?? []);

const oneOf = (values: readonly string[], random: Random): string =>
  values[random.below(values.length || 1)] ?? '';

function insert(words: string[], from: readonly string[], count: number, random: Random): void {
  const start = random.below(from.length || 1);
  words.splice(random.below(words.length + 1), 0, ...from.slice(start, start + count));
}

function spanOf(text: string, random: Random): string {
  const words = wordsOf(text);
  return words.splice(random.below(Math.max(1, words.length - cloze.wordsMin + 1)), cloze.wordsMin).join(' ');
}

/** A span of the passage with a gap, behind a question word. A lead-in is shared, so it never stands alone. */
export function clozeOf(
  { text, lead = '', topic, titles, previous, openings }: Passage,
  random: Random,
): string {
  const happens = (probability: number): boolean => random.unit() < probability;
  const all = wordsOf(text.slice(lead.length));
  const length = Math.min(all.length, cloze.wordsMin + random.below(cloze.wordsMax - cloze.wordsMin + 1));
  const start = Math.max(0, Math.min(all.length - length, random.below(all.length + 1) - (length >> 1)));
  const gap = Math.min(length >> 1, random.below(3));
  const gapStart = start + random.below(length - gap + 1);
  const sides = [all.slice(start, gapStart), all.slice(gapStart + gap, start + length)];
  const words = (happens(cloze.swapped) ? sides.reverse() : sides)
    .flat()
    .filter(() => !happens(cloze.dropped));
  const nearby = `${previous} ${text}`;
  const isEnglish = openings[0] ? seemsEnglish(openings[0]) : seemsEnglish(nearby);
  if (happens(cloze.filler)) insert(words, isEnglish ? fillers : wordsOf(nearby), 1, random);
  if (happens(cloze.related)) insert(words, wordsOf(oneOf([...titles, previous], random)), 2, random);
  if (lead) insert(words, [spanOf(lead, random)], 1, random);
  if (topic) insert(words, [spanOf(topic, random)], 1, random);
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
  const added = seemsEnglish(prompt) ? fillers : wordsOf(prompt);
  for (let left = 1 + random.below(3); left > 0; left--) insert(words, added, 1, random);
  return [...words, ...last].join(' ');
}
