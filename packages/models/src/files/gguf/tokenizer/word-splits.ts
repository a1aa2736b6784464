/**
 * How byte-level tokenizers split a text into words. A GGUF file has only a name for it; the patterns are those of the
 * models' own `tokenizer.json` files.
 */

/** Steps of a `tokenizer.json`. */
type Step = Readonly<Record<string, unknown>>;

export interface WordSplit {
  readonly steps: readonly Step[];
  readonly normalizer?: Step;
  /** A word that is a token stays whole, whatever merges there are. */
  readonly ignoresMerges?: true;
  /** Texts begin with the token for it, unless the file says something else. */
  readonly begins?: true;
}

const toBytes = (usesPattern: boolean): Step => ({
  type: 'ByteLevel',
  add_prefix_space: false,
  trim_offsets: true,
  use_regex: usesPattern,
});

const splitBy = (...patterns: readonly string[]): readonly Step[] => [
  ...patterns.map((pattern) => ({
    type: 'Split',
    pattern: { Regex: pattern },
    behavior: 'Isolated',
    invert: false,
  })),
  toBytes(false),
];

const eachDigit = { type: 'Digits', individual_digits: true };
const composed = { type: 'NFC' };

const endings = "(?i:'s|'t|'re|'ve|'m|'ll|'d)";
const spelledEndings = "(?:'[sS]|'[tT]|'[rR][eE]|'[vV][eE]|'[mM]|'[lL][lL]|'[dD])";

/** One spelling of patterns that differ only in how they ignore the case of English endings. */
export const plainPattern = (pattern: string): string => pattern.replace(spelledEndings, endings);

const spaces = String.raw`\s*[\r\n]+|\s+(?!\S)|\s+`;
const signs = String.raw` ?[^\s\p{L}\p{N}]+[\r\n]*`;
const wordsWithNumbers = (number: string): string =>
  String.raw`${endings}|[^\r\n\p{L}\p{N}]?\p{L}+|${number}|${signs}|${spaces}`;

const upper = String.raw`[\p{Lu}\p{Lt}\p{Lm}\p{Lo}\p{M}]`;
const lower = String.raw`[\p{Ll}\p{Lm}\p{Lo}\p{M}]`;
/** Words split where small letters change to capitals, too. */
const casedWords = (number: string, ending: string): string =>
  String.raw`[^\r\n\p{L}\p{N}]?${upper}*${lower}+${ending}|[^\r\n\p{L}\p{N}]?${upper}+${lower}*${ending}` +
  String.raw`|${number}| ?[^\s\p{L}\p{N}]+[\r\n/]*|${spaces}`;

const upTo3Digits = String.raw`\p{N}{1,3}`;
const oneDigit = String.raw`\p{N}`;

const gpt2: WordSplit = { steps: [toBytes(true)] };
const starcoder: WordSplit = { steps: [eachDigit, toBytes(true)] };
const cl100k: WordSplit = { steps: splitBy(wordsWithNumbers(upTo3Digits)) };
const llama3: WordSplit = { ...cl100k, ignoresMerges: true, begins: true };
const qwen2: WordSplit = { steps: splitBy(wordsWithNumbers(oneDigit)), normalizer: composed };
const tekken: WordSplit = { steps: splitBy(casedWords(oneDigit, '')), ignoresMerges: true, begins: true };
const o200k: WordSplit = { steps: splitBy(casedWords(upTo3Digits, `${endings}?`)) };

/** That of Qwen 3.5, and of the vocabularies that murmur makes: marks belong to their letters. */
const wordsWithMarks = [
  spelledEndings,
  String.raw`[^\r\n\p{L}\p{N}]?[\p{L}\p{M}]+`,
  oneDigit,
  String.raw` ?[^\s\p{L}\p{M}\p{N}]+[\r\n]*`,
  spaces,
].join('|');

/** By `tokenizer.ggml.pre`. */
export const wordSplits: Readonly<Record<string, WordSplit>> = {
  'gpt-2': gpt2,
  'phi-2': gpt2,
  mellum: gpt2,
  olmo: { ...gpt2, normalizer: composed },
  smollm: starcoder,
  starcoder,
  refact: starcoder,
  codeshell: starcoder,
  'command-r': starcoder,
  'minerva-7b': starcoder,
  dbrx: cl100k,
  'smaug-bpe': cl100k,
  'llama-bpe': llama3,
  llama3,
  'llama-v3': llama3,
  falcon3: llama3,
  lfm2: llama3,
  'midm-2.0': llama3,
  qwen2,
  'deepseek-r1-qwen': qwen2,
  megrez: qwen2,
  qwen35: { steps: splitBy(wordsWithMarks) },
  kormo: qwen2,
  tekken,
  pixtral: tekken,
  'gpt-4o': o200k,
  'deepseek-coder': {
    steps: splitBy(
      String.raw`[\r\n]`,
      String.raw`\s?\p{L}+`,
      String.raw`\s?\p{P}+`,
      '[一-龥ࠀ-一가-\ud7ff]+',
      String.raw`\p{N}`,
    ),
  },
};

/** For files from before there were names: by `general.architecture`, where all its models split alike. */
export const usualSplits: Readonly<Record<string, string>> = {
  gpt2: 'gpt-2',
  gptneox: 'olmo',
  qwen2: 'qwen2',
};
