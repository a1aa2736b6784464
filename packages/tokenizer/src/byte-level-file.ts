/** Writes a `tokenizer.json` as PyPI's `tokenizers` does for byte-level BPE. It has no normalizer: decoding is lossless. */

export interface ByteLevelFile {
  /** The text of each token, by its id. */
  readonly texts: readonly string[];
  isSpecial(id: number): boolean;
  readonly merges: readonly string[];
  /** The regular expression that splits text into words; without one the text stays whole. */
  readonly wordPattern?: string;
  readonly postProcessor?: object;
}

const byteLevel = { type: 'ByteLevel', add_prefix_space: false, trim_offsets: false, use_regex: false };
const special = { single_word: false, lstrip: false, rstrip: false, normalized: false, special: true };

export function writeByteLevelFile(file: ByteLevelFile): Uint8Array {
  const { texts, isSpecial, merges, wordPattern, postProcessor = null } = file;
  const split = { type: 'Split', pattern: { Regex: wordPattern }, behavior: 'Isolated', invert: false };
  const json = {
    version: '1.0',
    truncation: null,
    padding: null,
    added_tokens: texts.flatMap((content, id) => (isSpecial(id) ? [{ id, content, ...special }] : [])),
    normalizer: null,
    pre_tokenizer: wordPattern ? { type: 'Sequence', pretokenizers: [split, byteLevel] } : byteLevel,
    post_processor: postProcessor,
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
      merges,
    },
  };
  return new TextEncoder().encode(JSON.stringify(json));
}
