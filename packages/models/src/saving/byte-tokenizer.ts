import {
  byteTokenizer,
  letterOfByte,
  type TokenizerSource,
  writeByteLevelFile,
} from '@murmuration/tokenizer';

/** Of the tokens that are no bytes; two have none. */
const names: Readonly<Record<number, string>> = {
  [byteTokenizer.begin]: '<|begin_of_text|>',
  [byteTokenizer.end]: '<|end_of_text|>',
};

/** What a run has whose tokens are bytes, as a `tokenizer.json` with the same numbers. */
export function byteTokenizerSource(): TokenizerSource {
  const { begin, end, vocabulary } = byteTokenizer;
  const texts = Array.from(
    { length: vocabulary },
    (_, token) => letterOfByte[token] ?? names[token] ?? `<|unused_${token}|>`,
  );
  const file = writeByteLevelFile({ texts, isSpecial: (id) => !byteTokenizer.isText(id), merges: [] });
  return { file, vocabulary, begin, end };
}
