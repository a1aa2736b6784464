import { toByteLetters } from '../byte-letters.ts';
import { type CharacterSet, numbers, punctuation, whitespace } from '../character-set.ts';
import { type PatternSettings, readPattern } from '../pattern.ts';
import { supportedOf } from '../supported.ts';
import { signsAllWords, splitBeforeSigns, splitWordsWithSigns } from './metaspace.ts';
import { type Behavior, invert, searchCharacters, searchPattern, splitAt } from './split-at.ts';
import type { PreTokenizerSettings, Splitter } from './splitter.ts';

/** How GPT-2 splits text, in all byte-level tokenizers that say nothing else. */
const byteLevelPattern = String.raw`'s|'t|'re|'ve|'m|'ll|'d| ?\p{L}+| ?\p{N}+| ?[^\s\p{L}\p{N}]+|\s+(?!\S)|\s+`;

/** Letters are what Rust's `regex` takes for `\w`. */
const wordsOrSigns =
  /[\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}]+|[^\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}\p{White_Space}]+/gu;

const splitNot: Splitter = (text, from, to, isStart, take) => take(text, from, to, isStart);

const splitAtAnyOf = (set: () => CharacterSet, behavior: Behavior): Splitter =>
  splitAt(
    searchCharacters((point) => set().has(point)),
    behavior,
  );

const splitters: Readonly<Record<string, (settings: PreTokenizerSettings) => readonly Splitter[]>> = {
  Split(settings) {
    const pattern = searchPattern(readPattern(settings.pattern as PatternSettings));
    return [splitAt(settings.invert ? invert(pattern) : pattern, settings.behavior as Behavior)];
  },

  ByteLevel({ use_regex: usesPattern = true, add_prefix_space: hasSpaceBefore }) {
    const split = usesPattern
      ? splitAt(searchPattern(readPattern({ Regex: byteLevelPattern })), 'Isolated')
      : splitNot;
    if (!hasSpaceBefore) return [split];
    return [
      (text, from, to, isStart, take) =>
        text[from] === ' '
          ? split(text, from, to, isStart, take)
          : split(` ${text.slice(from, to)}`, 0, to - from + 1, isStart, take),
    ];
  },

  Metaspace: (settings) => [splitBeforeSigns(settings)],

  BertPreTokenizer: () => [splitAtAnyOf(whitespace, 'Removed'), splitAtAnyOf(punctuation, 'Isolated')],

  WhitespaceSplit: () => [splitAtAnyOf(whitespace, 'Removed')],

  Whitespace: () => [splitAt(invert(searchPattern(wordsOrSigns)), 'Removed')],

  Punctuation: ({ behavior }) => [
    splitAtAnyOf(punctuation, (behavior as Behavior | undefined) ?? 'Isolated'),
  ],

  Digits: ({ individual_digits: isIndividual }) => [
    splitAtAnyOf(numbers, isIndividual ? 'Isolated' : 'Contiguous'),
  ],

  CharDelimiterSplit({ delimiter }) {
    const wanted = (delimiter as string).codePointAt(0);
    return [
      splitAt(
        searchCharacters((point) => point === wanted),
        'Removed',
      ),
    ];
  },

  FixedLength({ length = 5 }) {
    return [splitAt(searchPattern(new RegExp(`[^]{1,${Number(length)}}`, 'gu')), 'Isolated')];
  },
};

const toLetters: Splitter = (text, from, to, isStart, take) => {
  const letters = toByteLetters(text.slice(from, to));
  take(letters, 0, letters.length, isStart);
};

/** What a pre-tokenizer does, step by step, and whether the model then gets text for the letters of its bytes. */
export function readPreTokenizer(settings: PreTokenizerSettings | null | undefined): {
  readonly splitters: readonly Splitter[];
  readonly isOfBytes: boolean;
} {
  const steps = settings ? listSteps(settings) : [];
  const isOfBytes = steps.at(-1)?.type === 'ByteLevel';
  return {
    isOfBytes,
    splitters: steps.flatMap((step, at) => {
      const next = steps[at + 1];
      if (step.type === 'WhitespaceSplit' && next && signsAllWords(next)) return [splitWordsWithSigns(next)];
      if (steps[at - 1]?.type === 'WhitespaceSplit' && signsAllWords(step)) return [];
      const read = supportedOf(splitters, 'pre-tokenizer', step.type);
      const isInside = step.type === 'ByteLevel' && at < steps.length - 1;
      return isInside ? [...read(step), toLetters] : read(step);
    }),
  };
}

const listSteps = (settings: PreTokenizerSettings): readonly PreTokenizerSettings[] =>
  settings.type === 'Sequence' ? (settings.pretokenizers ?? []).flatMap(listSteps) : [settings];
