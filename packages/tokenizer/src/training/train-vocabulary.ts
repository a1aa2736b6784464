import { chooseMerges } from './choose-merges.ts';
import { type CountedTexts, countWords } from './count-words.ts';
import {
  occurrencesMin,
  sampledBytesMax,
  tokenLettersMax,
  vocabularyMax,
  vocabularyMin,
  wordLettersMax,
} from './defaults.ts';
import { VocabularyError } from './errors.ts';
import { TokenizedWords } from './tokenized-words.ts';
import { beginToken, chatTemplate, endToken, fixedTokens, writeTokenizerFile } from './tokenizer-file.ts';
import { listWords } from './word-list.ts';

/** Texts in one language, or from one folder. */
export interface TextGroup {
  readonly name: string;
  /** Bytes are UTF-8. Each text is read once. */
  readonly texts: Iterable<Uint8Array | string>;
}

export interface VocabularyInit {
  /** Tokens in all, from 300 to 131,072: the bytes, four special ones, and those that are made. */
  readonly vocabulary: number;
  readonly groups: readonly TextGroup[];
}

/** What one group pays. */
export interface GroupCost {
  readonly name: string;
  /** Of all its texts. */
  readonly bytes: number;
  /** What they take, as far as it can be told from the texts that were counted. */
  readonly tokens: number;
  readonly tokensPerByte: number;
}

export interface Vocabulary {
  /** The bytes of a `tokenizer.json`. */
  readonly file: Uint8Array;
  readonly vocabulary: number;
  /** The tokens before and after a text. */
  readonly begin: number;
  readonly end: number;
  /** The template of conversations, in Jinja. */
  readonly chat: string;
  /** In the order of the groups. */
  readonly costs: readonly GroupCost[];
}

/**
 * Makes a byte-level BPE vocabulary from texts. No language pays much more than another for the same content, however
 * little text there is of it. The same texts give the same bytes on every machine.
 *
 * @throws VocabularyError `bad-vocabulary-size`, `too-little-text`
 * @example
 * const { file, costs } = trainVocabulary({
 *   vocabulary: 8192,
 *   groups: [
 *     { name: 'english', texts: englishTexts },
 *     { name: 'hindi', texts: hindiTexts },
 *   ],
 * });
 * for (const { name, tokensPerByte } of costs) console.log(name, tokensPerByte.toFixed(2));
 */
export function trainVocabulary({ vocabulary, groups }: VocabularyInit): Vocabulary {
  if (!Number.isInteger(vocabulary) || vocabulary < vocabularyMin || vocabulary > vocabularyMax) {
    throw new VocabularyError(
      `The vocabulary size must be ${inWords(vocabularyMin)} to ${inWords(vocabularyMax)} tokens, got ` +
        `${vocabulary}.`,
      { code: 'bad-vocabulary-size', vocabulary, vocabularyMin, vocabularyMax },
    );
  }
  const limits = {
    sampledBytesMax: sampledBytesMax / groups.length,
    wordLettersMax: wordLettersMax / groups.length,
  };
  const counted = groups.map(({ texts }) => countWords(texts, limits));
  const list = listWords(counted.map(({ counts }) => counts));
  const words = new TokenizedWords(list);
  const merges = chooseMerges(words, { occurrencesMin, tokenLettersMax })
    .take(vocabulary - fixedTokens)
    .toArray();
  const possible = fixedTokens + merges.length;
  if (possible < vocabulary) {
    throw new VocabularyError(
      `Not enough text for a vocabulary of ${inWords(vocabulary)} tokens: ` +
        `the text yields only ${inWords(possible)}. Add text, or choose a smaller vocabulary.`,
      { code: 'too-little-text', vocabulary, possible },
    );
  }
  const tokenCounts = words.countTokens();
  const costOf = ({ counts, bytes, sampledBytes }: CountedTexts): Omit<GroupCost, 'name'> => {
    const sampledTokens = counts
      .entries()
      .reduce((sum, [word, count]) => sum + count * tokenCounts[list.numbers.get(word)!]!, 0);
    const tokensPerByte = sampledTokens / Math.max(1, sampledBytes);
    return { bytes, tokens: Math.round(bytes * tokensPerByte), tokensPerByte };
  };
  return {
    file: writeTokenizerFile(merges),
    vocabulary,
    begin: beginToken,
    end: endToken,
    chat: chatTemplate,
    costs: groups.map(({ name }, at) => ({ name, ...costOf(counted[at]!) })),
  };
}

const inWords = (count: number): string => count.toLocaleString('en');
