import { byteTokenizer, letterOfByte, type TokenizerSource } from '@murmuration/tokenizer';

/** Of the tokens that are no bytes; two have none. */
const names: Readonly<Record<number, string>> = {
  [byteTokenizer.begin]: '<|begin_of_text|>',
  [byteTokenizer.end]: '<|end_of_text|>',
};

/** What a run has whose tokens are bytes, as a `tokenizer.json` with the same numbers. */
export function byteTokenizerSource(): TokenizerSource {
  const { begin, end, vocabulary } = byteTokenizer;
  const byteLevel = { type: 'ByteLevel', add_prefix_space: false, trim_offsets: false, use_regex: false };
  const texts = Array.from(
    { length: vocabulary },
    (_, token) => letterOfByte[token] ?? names[token] ?? `<|unused_${token}|>`,
  );
  const json = {
    version: '1.0',
    truncation: null,
    padding: null,
    added_tokens: texts.flatMap((content, id) =>
      byteTokenizer.isText(id)
        ? []
        : [
            {
              id,
              content,
              single_word: false,
              lstrip: false,
              rstrip: false,
              normalized: false,
              special: true,
            },
          ],
    ),
    normalizer: null,
    pre_tokenizer: byteLevel,
    post_processor: null,
    decoder: byteLevel,
    model: {
      type: 'BPE',
      dropout: null,
      unk_token: null,
      continuing_subword_prefix: null,
      end_of_word_suffix: null,
      fuse_unk: false,
      byte_fallback: false,
      ignore_merges: false,
      vocab: Object.fromEntries(texts.map((text, token) => [text, token])),
      merges: [],
    },
  };
  return { file: new TextEncoder().encode(JSON.stringify(json)), vocabulary, begin, end };
}
